using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Hhs.Hosting.Tests.Login;

/// <summary>An OpenID Connect provider on loopback, with discovery and the code flow. It logs in the user that <c>login_hint</c> names.</summary>
/// <remarks>Like those of Keycloak and Auth0, its tokens have <c>iat</c> and no <c>nbf</c>.</remarks>
internal sealed class MockProvider : IAsyncDisposable
{
    public const string Client = "team-app";

    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly ConcurrentDictionary<string, string> _tokensByCode = new();
    private readonly ConcurrentDictionary<string, long> _sessions = new();
    private WebApplication _app = null!;

    public string Address => _app.Urls.Single();

    /// <summary>Whether a user stays logged in here until <see cref="EndSessions"/>. Tokens then have the session's <c>auth_time</c>.</summary>
    public bool HasSessions { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Adds to the claims of each token.</summary>
    public Action<Dictionary<string, object>>? AddClaims { get; init; }

    public async Task<MockProvider> StartAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Configuration.Sources.Clear();   // the samples' settings are in the same folder as the tests
        builder.Configuration.AddInMemoryCollection();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        _app = builder.Build();
        _app.MapGet("/.well-known/openid-configuration", () => new
        {
            issuer = Address, jwks_uri = $"{Address}/keys",
            authorization_endpoint = $"{Address}/authorize", token_endpoint = $"{Address}/token", end_session_endpoint = $"{Address}/logout",
        });
        _app.MapGet("/logout", LogOut);
        _app.MapGet("/keys", () => new { keys = new[] { PublicKey() } });
        _app.MapGet("/authorize", Authorize);
        _app.MapPost("/token", ExchangeAsync);
        await _app.StartAsync();
        return this;
    }

    public void EndSessions() => _sessions.Clear();

    public bool HasSession(string user) => _sessions.ContainsKey(user);

    public string TokenOf(string user, string nonce = "")
    {
        long now = Time.GetUtcNow().ToUnixTimeSeconds();
        var claims = new Dictionary<string, object> { ["sub"] = user, ["name"] = user, ["nonce"] = nonce, ["iat"] = now, ["exp"] = now + 3600 };
        AddClaims?.Invoke(claims);
        if (HasSessions) claims["auth_time"] = _sessions.GetOrAdd(user, now);
        var key = new ECDsaSecurityKey(_key) { KeyId = KeyId, CryptoProviderFactory = new() { CacheSignatureProviders = false } };
        return new JsonWebTokenHandler { SetDefaultTimesOnTokenCreation = false }.CreateToken(new SecurityTokenDescriptor
        {
            Issuer = Address, Audience = Client, Claims = claims, SigningCredentials = new(key, SecurityAlgorithms.EcdsaSha256),
        });
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
        _key.Dispose();
    }

    private object PublicKey()
    {
        var point = _key.ExportParameters(includePrivateParameters: false).Q;
        return new { kty = "EC", use = "sig", crv = "P-256", kid = KeyId, x = Base64Url.EncodeToString(point.X), y = Base64Url.EncodeToString(point.Y) };
    }

    private IResult Authorize(HttpRequest request)
    {
        string code = $"{Guid.NewGuid()}";
        _tokensByCode[code] = TokenOf($"{request.Query["login_hint"]}", $"{request.Query["nonce"]}");
        var answer = new Dictionary<string, string?> { ["code"] = code, ["state"] = request.Query["state"] };
        return Results.Redirect(QueryHelpers.AddQueryString($"{request.Query["redirect_uri"]}", answer));
    }

    private IResult LogOut(HttpRequest request)
    {
        _sessions.TryRemove(new JsonWebToken($"{request.Query["id_token_hint"]}").Subject, out _);
        return Results.Redirect(QueryHelpers.AddQueryString($"{request.Query["post_logout_redirect_uri"]}", "state", $"{request.Query["state"]}"));
    }

    private async Task<object> ExchangeAsync(HttpRequest request)
    {
        string token = _tokensByCode[$"{(await request.ReadFormAsync())["code"]}"];
        return new { token_type = "Bearer", id_token = token, access_token = token };
    }

    private string KeyId { get; } = $"{Guid.NewGuid()}";
}
