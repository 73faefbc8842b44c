package io.ashlar.examples.shop.catalog;

import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;

/** The beans of the catalog. */
@Configuration(proxyBeanMethods = false)
@Profile("catalog")
@ComponentScan
public class CatalogPart {}
