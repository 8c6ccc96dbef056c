extern alias FieldService;

using System.Diagnostics;
using Hhs.Browser.Tests.Chromium;
using Hhs.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Browser.Tests.FieldService;

/// <summary>The server of samples/FieldService on a real port, with its page built in a folder of the test.</summary>
/// <param name="folder">An empty folder.</param>
/// <param name="postgres">The connection string for the collections' store, or null for SQLite.</param>
internal sealed class FieldServiceApp(string folder, string? postgres) : WebApplicationFactory<FieldService::Program>
{
    public const string Password = "Test-pass1";

    /// <summary>The folder with the node's files and the app's own database.</summary>
    public string DataFolder { get; } = Directory.CreateDirectory(Path.Combine(folder, "data")).FullName;

    public RuntimeGate Runtime { get; } = new();

    public int Port => ClientOptions.BaseAddress.Port;

    public async Task StartAsync()
    {
        await BuildPageAsync();
        StartWithoutPage();
    }

    public void StartWithoutPage()
    {
        UseKestrel(0);
        StartServer();
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder)
    {
        builder.UseContentRoot(folder)
            .UseSetting("DemoPassword", Password)
            .UseSetting("ConnectionStrings:Db", $"Data Source={DataFolder}/field.db;Pooling=false")
            .UseSetting("Hhs:data-directory", $"{DataFolder}/hhs")
            .UseSetting("Logging:LogLevel:Default", "Error");
        if (postgres is not null) builder.UseSetting("Hhs:Journal:Provider", "postgresql").UseSetting("Hhs:Journal:PostgreSql:ConnectionString", postgres);
        builder.ConfigureServices(services => services
            .Configure<HhsLoginOptions>(login => (login.WebFolder, login.CallbackTimeout) = (Site.Folder, Hang.Wait))
            .AddSingleton<IStartupFilter>(Runtime)
            .AddSingleton<IStartupFilter, CookieFromToken>()
            .AddDataProtection().PersistKeysToFileSystem(new(Path.Combine(folder, "keys"))));
    }

    // As "dotnet run" does, with its type check, but with the libraries that are installed for all tests.
    private async Task BuildPageAsync()
    {
        CopyFiles(Checkout.At("samples/FieldService/web"), "web");
        CopyFiles(Checkout.At("samples/FieldService/web/src"), "web/src");
        CopyFiles(Site.Folder!, "obj/hhs-actors");
        Directory.CreateSymbolicLink(Path.Combine(folder, "web/node_modules"), Checkout.At("artifacts/libraries/node_modules"));
        var start = new ProcessStartInfo("npm", ["run", "build", "--no-update-notifier"])
        {
            WorkingDirectory = $"{folder}/web", RedirectStandardOutput = true, RedirectStandardError = true,
        };
        using var npm = Process.Start(start)!;
        string[] output = await Task.WhenAll(npm.StandardOutput.ReadToEndAsync(), npm.StandardError.ReadToEndAsync());
        await npm.WaitForExitAsync();
        Assert.True(npm.ExitCode == 0, string.Concat(output));
    }

    private void CopyFiles(string from, string to)
    {
        string target = Directory.CreateDirectory(Path.Combine(folder, to)).FullName;
        foreach (string file in Directory.GetFiles(from)) File.Copy(file, Path.Combine(target, Path.GetFileName(file)));
    }

    // The sample has only cookies, and a .NET device sends only a token.
    private sealed class CookieFromToken : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => next(app.Use((http, nextMiddleware) =>
        {
            if ($"{http.Request.Headers.Authorization}".Split(' ') is ["Bearer", var cookie]) http.Request.Headers.Cookie = cookie;
            return nextMiddleware(http);
        }));
    }
}
