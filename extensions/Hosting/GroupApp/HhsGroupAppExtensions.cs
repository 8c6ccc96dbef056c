using Hhs.Hosting;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Extension methods that make a web app the server of a group's app. Source: docs/reference/group-app.md.</summary>
public static class HhsGroupAppExtensions
{
    /// <summary>Adds the relay of a group's app. It stores only ciphertext, and makes the groups' writes final.</summary>
    /// <param name="services">The host's services.</param>
    /// <param name="configuration">
    /// The app's whole configuration. Its section <c>Hhs</c> has the relay's settings, and its section <c>GroupApp</c> the <c>Title</c>.
    /// That section can also have the <c>WebFolder</c> of <c>hhs.js</c>, and the page's <c>ContentSecurityPolicy</c>, which is empty for none.
    /// The default policy is <c>script-src 'self' 'wasm-unsafe-eval'; object-src 'none'; base-uri 'none'</c>, with the hash of one inline script.
    /// Set a policy here if your proxy sends one, because that script is then a file.
    /// </param>
    public static IServiceCollection AddHhsGroupApp(this IServiceCollection services, IConfiguration configuration)
    {
        services.AddHhs(configuration.GetSection("Hhs"));
        services.AddSingleton(new HhsDefaults(GroupAppDefaults.Hocon));
        services.AddSingleton(new GroupAppSettings(configuration.GetSection("GroupApp")));
        services.AddSingleton<GroupAppFiles>();
        services.AddSingleton<GroupAppPage>();
        services.AddSingleton<GroupAppRelease>();
        services.AddSingleton<GroupAppEndpoint>();
        services.AddSingleton<OperatorSecret>().AddHostedService(provider => provider.GetRequiredService<OperatorSecret>());
        return services;
    }

    /// <summary>Serves the app's page, manifest and icon, the files of <c>wwwroot</c>, and the library's scripts.</summary>
    /// <remarks>
    /// A file in <c>wwwroot</c> replaces the package's file of the same name, which then gets no more fixes. Your own endpoints come before both.
    /// Browsers keep no file of <c>wwwroot</c> above 4 MiB for offline use. Pages dial the first address of <c>announce</c>, or else of <c>listen</c>.
    /// </remarks>
    /// <param name="endpoints">The app.</param>
    /// <exception cref="InvalidOperationException">The app has not called <see cref="AddHhsGroupApp"/>, or the library's scripts are missing.</exception>
    public static IEndpointConventionBuilder MapHhsGroupApp(this IEndpointRouteBuilder endpoints)
    {
        var site = endpoints.ServiceProvider.GetService<GroupAppEndpoint>()
            ?? throw new InvalidOperationException("MapHhsGroupApp needs a relay: call services.AddHhsGroupApp first");
        var routes = endpoints.MapGroup("");
        // The output cache ignores the Vary header, and would serve a compressed file even to clients that cannot decode it.
        routes.MapMethods("/{**file}", ["GET", "HEAD"], site.ServeAsync).CacheOutput(policy => policy.NoCache());
        routes.MapOperatorRoutes();
        return routes;
    }
}
