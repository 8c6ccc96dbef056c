using System.Net.Http.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Identity;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>ASP.NET Core Identity with its API endpoints. Every name is a user, and all have the same password.</summary>
internal sealed class IdentityAuthentication(bool useCookies) : AppAuthentication
{
    public override void AddTo(IServiceCollection services)
    {
        services.AddIdentityApiEndpoints<IdentityUser>().AddUserStore<Users>();
        services.Configure<PasswordHasherOptions>(hasher => hasher.IterationCount = 1);
    }

    public override void Map(WebApplication app) => app.MapIdentityApi<IdentityUser>();

    public override async Task<string> LogInAsync(Uri app, string user)
    {
        using var response = await CookieRequests.Http.PostAsJsonAsync(new Uri(app, $"/login?useCookies={useCookies}"), new { email = user, Password });
        return await CredentialOfAsync(response);
    }

    private sealed class Users(IPasswordHasher<IdentityUser> hasher) : IUserPasswordStore<IdentityUser>, IUserSecurityStampStore<IdentityUser>
    {
        public Task<IdentityUser?> FindByIdAsync(string id, CancellationToken cancel) => Task.FromResult<IdentityUser?>(new(id) { Id = id });

        public Task<IdentityUser?> FindByNameAsync(string name, CancellationToken cancel) => FindByIdAsync(name.ToLowerInvariant(), cancel);

        public Task<string> GetUserIdAsync(IdentityUser user, CancellationToken cancel) => Task.FromResult(user.Id);

        public Task<string?> GetUserNameAsync(IdentityUser user, CancellationToken cancel) => Task.FromResult(user.UserName);

        public Task<string?> GetNormalizedUserNameAsync(IdentityUser user, CancellationToken cancel) => Task.FromResult(user.NormalizedUserName);

        public Task<string?> GetPasswordHashAsync(IdentityUser user, CancellationToken cancel) => Task.FromResult<string?>(hasher.HashPassword(user, Password));

        public Task<bool> HasPasswordAsync(IdentityUser user, CancellationToken cancel) => Task.FromResult(true);

        public Task<string?> GetSecurityStampAsync(IdentityUser user, CancellationToken cancel) => Task.FromResult<string?>("unchanged");

        public Task<IdentityResult> CreateAsync(IdentityUser user, CancellationToken cancel) => throw new NotSupportedException();

        public Task<IdentityResult> UpdateAsync(IdentityUser user, CancellationToken cancel) => throw new NotSupportedException();

        public Task<IdentityResult> DeleteAsync(IdentityUser user, CancellationToken cancel) => throw new NotSupportedException();

        public Task SetUserNameAsync(IdentityUser user, string? name, CancellationToken cancel) => throw new NotSupportedException();

        public Task SetNormalizedUserNameAsync(IdentityUser user, string? name, CancellationToken cancel) => throw new NotSupportedException();

        public Task SetPasswordHashAsync(IdentityUser user, string? hash, CancellationToken cancel) => throw new NotSupportedException();

        public Task SetSecurityStampAsync(IdentityUser user, string stamp, CancellationToken cancel) => throw new NotSupportedException();

        public void Dispose() { }
    }

    private const string Password = "the same for all";
}
