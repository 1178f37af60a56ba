/* HMAC-SHA-256 by Node's own OpenSSL. `createHmac` looks the algorithm up for each message, which takes four times as long as signing it. */
#include "link.h"

#include <errno.h>
#include <openssl/evp.h>
#include <openssl/params.h>

/* sign(message, result): writes the 32 bytes of the HMAC into `result`. EVP_MAC_init without a key reuses the former one. */
static napi_value sign(napi_env env, napi_callback_info info) {
  size_t count = 2, length;
  napi_value args[2];
  void *context;
  struct bytes message, result;
  if (napi_get_cb_info(env, info, &count, args, NULL, &context) != napi_ok) return NULL;
  if (!bytes_of(env, args[0], napi_uint8_array, &message) || !bytes_of(env, args[1], napi_uint8_array, &result)) return NULL;
  if (!EVP_MAC_init(context, NULL, 0, NULL) || !EVP_MAC_update(context, message.data, message.length) ||
      !EVP_MAC_final(context, result.data, &length, result.length))
    throw_errno(env, "EVP_MAC", EINVAL);
  return NULL;
}

static void free_context(napi_env env, void *context, void *hint) {
  (void)env;
  (void)hint;
  EVP_MAC_CTX_free(context);
}

/* openHmac(key): returns sign */
napi_value open_hmac(napi_env env, napi_callback_info info) {
  size_t count = 1;
  napi_value arg, out;
  struct bytes key;
  if (napi_get_cb_info(env, info, &count, &arg, NULL, NULL) != napi_ok || !bytes_of(env, arg, napi_uint8_array, &key)) return NULL;
  const OSSL_PARAM sha256[] = {OSSL_PARAM_utf8_string("digest", "SHA256", 6), OSSL_PARAM_END};
  EVP_MAC *mac = EVP_MAC_fetch(NULL, "HMAC", NULL);
  EVP_MAC_CTX *context = mac == NULL ? NULL : EVP_MAC_CTX_new(mac);
  EVP_MAC_free(mac);
  if (context != NULL && key.length > 0 && EVP_MAC_init(context, key.data, key.length, sha256) &&
      napi_create_function(env, "sign", NAPI_AUTO_LENGTH, sign, context, &out) == napi_ok &&
      napi_add_finalizer(env, out, context, free_context, NULL, NULL) == napi_ok)
    return out;
  EVP_MAC_CTX_free(context);
  return throw_errno(env, "EVP_MAC", EINVAL), NULL;
}
