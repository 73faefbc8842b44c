package io.ashlar.examples.shop.catalog;

import io.ashlar.examples.shop.platform.Page;
import io.ashlar.examples.shop.platform.Problems;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.security.SecurityRequirements;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.validation.Valid;
import java.net.URI;
import org.jspecify.annotations.Nullable;
import org.springdoc.core.annotations.ParameterObject;
import org.springframework.http.ETag;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.ErrorResponseException;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/**
 * Products over REST. A change needs {@code If-Match}, so no client overwrites another's update.
 */
@RestController
@RequestMapping(path = "/api", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Products")
class ProductApi {
  private final Products products;
  private final ShopWindow window;

  ProductApi(Products products, ShopWindow window) {
    this.products = products;
    this.window = window;
  }

  @GetMapping("/v1/products")
  @SecurityRequirements
  Page<Product> listProducts(
      @Valid @ParameterObject ProductQuery query, HttpServletRequest request) {
    Problems.allowOnly(request, ProductQuery.PARAMETERS);
    return products.list(query);
  }

  @GetMapping("/v2/products")
  @SecurityRequirements
  Page<Product.V2> listProductsV2(
      @Valid @ParameterObject ProductQuery query, HttpServletRequest request) {
    return listProducts(query, request).map(Product::toV2);
  }

  @GetMapping("/v1/products/{id}")
  @SecurityRequirements
  @ApiResponse(responseCode = "200")
  @ApiResponse(responseCode = "304", description = "If-None-Match is current", content = @Content)
  ResponseEntity<Product> getProduct(@PathVariable long id) {
    Product product = existing(id);
    return ResponseEntity.ok().eTag(product.etag()).body(product);
  }

  @GetMapping("/v2/products/{id}")
  @SecurityRequirements
  Product.V2 getProductV2(@PathVariable long id) {
    return existing(id).toV2();
  }

  @PostMapping("/v1/products")
  @ResponseStatus(HttpStatus.CREATED)
  ResponseEntity<Product> createProduct(@Valid @RequestBody Product.Input input) {
    Product product = products.create(input);
    window.invalidate(product.id());
    return ResponseEntity.created(URI.create("/api/v1/products/" + product.id()))
        .eTag(product.etag())
        .body(product);
  }

  @PutMapping("/v1/products/{id}")
  ResponseEntity<Product> replaceProduct(
      @PathVariable long id,
      @RequestHeader(name = HttpHeaders.IF_MATCH, required = false) @Nullable String ifMatch,
      @Valid @RequestBody Product.Input input) {
    Product product =
        products.replace(matching(id, ifMatch), input).orElseThrow(ProductApi::changed);
    window.invalidate(id);
    return ResponseEntity.ok().eTag(product.etag()).body(product);
  }

  @DeleteMapping("/v1/products/{id}")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void deleteProduct(
      @PathVariable long id,
      @RequestHeader(name = HttpHeaders.IF_MATCH, required = false) @Nullable String ifMatch) {
    if (!products.delete(matching(id, ifMatch))) {
      throw changed();
    }
    window.invalidate(id);
  }

  private Product existing(long id) {
    return products
        .find(id)
        .orElseThrow(() -> Problems.of(HttpStatus.NOT_FOUND, "There is no product " + id + "."));
  }

  private Product matching(long id, @Nullable String ifMatch) {
    Product product = existing(id);
    if (ifMatch == null) {
      throw Problems.of(HttpStatus.PRECONDITION_REQUIRED, "Send the product's ETag in If-Match.");
    }
    ETag current = ETag.create(product.etag());
    if (ETag.parse(ifMatch).stream()
        .noneMatch(tag -> tag.isWildcard() || tag.compare(current, true))) {
      throw changed();
    }
    return product;
  }

  private static ErrorResponseException changed() {
    return Problems.of(HttpStatus.PRECONDITION_FAILED, "The product has changed. Read it again.");
  }
}
