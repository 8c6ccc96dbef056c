using System.Security.Claims;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The default of <see cref="TeamServer"/>: <c>AddJwtBearer</c> with a key that all servers share, and <c>AddCookie</c>.</summary>
internal sealed class TeamAuthentication : AppAuthentication
{
    /// <summary>Issues a token for eight hours. Like those of Keycloak and Auth0, it has <c>iat</c> and no <c>nbf</c>.</summary>
    public static string TokenOf(string user, DateTimeOffset now) => new JsonWebTokenHandler { SetDefaultTimesOnTokenCreation = false }.CreateToken(
        new SecurityTokenDescriptor
        {
            Claims = new Dictionary<string, object> { ["sub"] = user },
            IssuedAt = now.UtcDateTime,
            Expires = now.UtcDateTime.AddHours(8),
            SigningCredentials = new(Key, SecurityAlgorithms.HmacSha256),
        });

    public override void AddTo(IServiceCollection services) => services.AddAuthentication("Bearer").AddCookie().AddJwtBearer(jwt =>
    {
        jwt.ForwardDefaultSelector = http => http.Request.Headers.Cookie.Count > 0 ? "Cookies" : null;
        jwt.MapInboundClaims = false;
        jwt.TokenValidationParameters = new() { IssuerSigningKey = Key, ValidateIssuer = false, ValidateAudience = false, NameClaimType = "sub" };

        // Some apps keep the token in the user's identity, and the library must not store it from there.
        jwt.TokenValidationParameters.SaveSigninToken = true;
        jwt.Events = new()
        {
            OnTokenValidated = valid =>
            {
                valid.Principal!.Identities.First().AddClaim(new("access_token", ((JsonWebToken)valid.SecurityToken).EncodedToken));
                return Task.CompletedTask;
            },
        };
    });

    public override void Map(WebApplication app) => app.MapGet("/login",
        (string user) => Results.SignIn(new(new ClaimsIdentity([new(ClaimTypes.Name, user)], "Password")), authenticationScheme: "Cookies"));

    private static readonly SymmetricSecurityKey Key = new(RandomNumberGenerator.GetBytes(32));
}
