using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Tests;

internal static class MemoryStore
{
    /// <summary>Asks for the store in memory, unless the test names another store.</summary>
    public static IServiceCollection AllowMemoryStore(this IServiceCollection services) => services.PostConfigure<HhsOptions>(options =>
    {
        if (options.Settings is { DataDirectory: null, Store: null, Journal.Provider: JournalProvider.Sqlite } settings)
            options.Settings = settings with { Journal = settings.Journal with { Provider = JournalProvider.Memory } };
    });
}
