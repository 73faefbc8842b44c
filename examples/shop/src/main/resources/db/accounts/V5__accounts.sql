CREATE TABLE account (
  email    text    PRIMARY KEY,
  name     text    NOT NULL,
  password text    NOT NULL,
  admin    boolean NOT NULL,
  locked   boolean NOT NULL
);

CREATE TABLE signing_key (id int PRIMARY KEY, jwk text NOT NULL);

CREATE TABLE used_refresh_token (
  token    text PRIMARY KEY,
  grant_id text NOT NULL,
  used     timestamptz NOT NULL DEFAULT now()
);

-- The columns that Spring's JdbcOAuth2AuthorizationService expects, and a version.
CREATE TABLE oauth2_authorization (
  id varchar(100) PRIMARY KEY,
  registered_client_id varchar(100) NOT NULL,
  principal_name varchar(200) NOT NULL,
  authorization_grant_type varchar(100) NOT NULL,
  authorized_scopes varchar(1000), attributes text, state varchar(500),
  authorization_code_value text, authorization_code_issued_at timestamptz,
  authorization_code_expires_at timestamptz, authorization_code_metadata text,
  access_token_value text, access_token_issued_at timestamptz, access_token_expires_at timestamptz,
  access_token_metadata text, access_token_type varchar(100), access_token_scopes varchar(1000),
  oidc_id_token_value text, oidc_id_token_issued_at timestamptz,
  oidc_id_token_expires_at timestamptz, oidc_id_token_metadata text,
  refresh_token_value text, refresh_token_issued_at timestamptz,
  refresh_token_expires_at timestamptz, refresh_token_metadata text,
  user_code_value text, user_code_issued_at timestamptz,
  user_code_expires_at timestamptz, user_code_metadata text,
  device_code_value text, device_code_issued_at timestamptz,
  device_code_expires_at timestamptz, device_code_metadata text,
  version int NOT NULL DEFAULT 0
);
CREATE INDEX ON oauth2_authorization (principal_name);
CREATE INDEX ON oauth2_authorization USING hash (authorization_code_value);
CREATE INDEX ON oauth2_authorization USING hash (refresh_token_value);
