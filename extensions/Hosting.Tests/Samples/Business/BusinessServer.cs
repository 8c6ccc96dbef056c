using System.Security.Claims;
using Hhs.Actors.Collections;
using Microsoft.AspNetCore.Authentication.BearerToken;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests.Samples.Business;

/// <summary>Runs the app of docs/server/rules.md on a real port and disk. A token is the user's id, and Olga works in the office.</summary>
public sealed class BusinessServer : IAsyncLifetime
{
    private readonly DataFolder _folder = new();
    private WebApplication _app = null!;
    private AsyncServiceScope _scope;

    internal string StoreFolder => Path.Combine(_folder.Path, "store");

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Configuration.Sources.Clear();   // the settings of other samples lie beside the tests
        builder.Configuration.AddInMemoryCollection([new("Hhs:data-directory", StoreFolder)]);
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        BusinessRules.AddCollections(builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")));
        builder.Services.Configure<HhsLoginOptions>(options => options.CallbackTimeout = Hang.Wait);
        builder.Services.AddDbContextFactory<Books>(options => options.UseSqlite($"Data Source={_folder.Path}/books.db;Pooling=False"));
        builder.Services.AddHostedService<BooksWorker>().AddScoped<CustomerEraser>();
        builder.Services.AddAuthentication().AddBearerToken(bearer => bearer.Events.OnMessageReceived = AuthenticateAsync);
        builder.Services.AddAuthorization().AddDataProtection().UseEphemeralDataProtectionProvider();
        _app = builder.Build();
        BusinessRules.MapSync(_app);
        _scope = _app.Services.CreateAsyncScope();
        await Get<Books>().Database.EnsureCreatedAsync();
        await _app.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _scope.DisposeAsync();
        await _app.StopAsync();
        await _app.DisposeAsync();
        _folder.Dispose();
    }

    internal T Get<T>() where T : notnull => _scope.ServiceProvider.GetRequiredService<T>();

    internal IReplicatedMap<T> Map<T>(string key) where T : notnull => Get<IReplicatedMaps<T>>()[key];

    internal BusinessDevice LogIn(string user) => new(user, new Uri(_app.Urls.Single()).Port);

    private static Task AuthenticateAsync(MessageReceivedContext login)
    {
        string user = $"{login.Request.Headers.Authorization}"["Bearer ".Length..];
        Claim[] claims = [new(ClaimTypes.NameIdentifier, user), new(ClaimTypes.Role, user == "olga" ? "office" : "field")];
        login.Principal = new(new ClaimsIdentity(claims, "Test"));
        login.Success();
        return Task.CompletedTask;
    }
}
