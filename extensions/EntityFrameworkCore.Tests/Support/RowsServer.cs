using System.Diagnostics;
using System.Security.Claims;
using System.Text.Encodings.Web;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Hosting;
using Hhs.Hosting.Tests;
using Hhs.Hosting.Tests.Stress;
using Hhs.Replicas;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Hhs.EntityFrameworkCore.Tests;

/// <summary>An app with a login and one family of rows, on a real port. The user's name is her token, and also her scope.</summary>
/// <param name="database">The app's database, which the test disposes of. Its tables are created at the first start.</param>
/// <param name="addRows">Calls <c>AddRows</c>.</param>
internal sealed class RowsServer<TDb>(TestDatabase database, Action<HhsBuilder> addRows) : IAsyncDisposable where TDb : DbContext
{
    private readonly DataFolder _folder = new();
    private readonly PortForwarder _front = new();
    private WebApplication? _app;
    private bool _hasTables;
    private IModel? _otherModel;

    /// <summary>Changes the host before each start. It runs last, so it can replace settings and services.</summary>
    public Action<WebApplicationBuilder>? Configure { get; set; }

    /// <summary>Changes the context's options, for example to add an interceptor.</summary>
    public Action<DbContextOptionsBuilder>? ConfigureDb { get; set; }

    /// <summary>Returns the access of a user to a map's whole name.</summary>
    public Func<string, string, Access> AccessOf { get; set; } = (user, name) => name.Split('/', 2)[^1] == user ? Access.Write : Access.None;

    /// <summary>The cluster of which this is an instance, or null for a single server with its store in <see cref="Folder"/>.</summary>
    public TestCluster? Cluster { get; init; }

    /// <summary>Maps the tables with another instance of the model than the later contexts have, as after EF Core has evicted it from its cache.</summary>
    public bool ReplacesModel { get; init; }

    public ServerLog Log { get; } = new();

    /// <summary>The data folder, with the store and the identity.</summary>
    public string Folder => _folder.Path;

    /// <summary>The port for devices, which stays the same through restarts.</summary>
    public int Port => _front.Port;

    public IServiceProvider Services => _app!.Services;

    public RowFamily Family => Services.GetRequiredService<RowFamily>();

    public RowSync Sync => Services.GetRequiredService<RowSync>();

    public async Task<RowsServer<TDb>> StartAsync()
    {
        if (!_hasTables)
        {
            await using var db = database.Open<TDb>();
            await db.Database.EnsureCreatedAsync();
            _hasTables = true;
        }
        _app = CreateBuilder().Build();
        if (ReplacesModel) MapWithOtherModel();
        _app.MapHhs("/sync", (ClaimsPrincipal user, string name) => AccessOf(user.Identity!.Name!, name)).RequireAuthorization();
        await _app.StartAsync();
        if (Cluster is not null) await Cluster.JoinAsync(Services);
        _front.ForwardTo(new Uri(_app.Urls.Single()).Port);
        return this;
    }

    public async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _app, null) is not { } app) return;
        _front.ForwardTo(0);
        Cluster?.Remove(app.Services);
        await app.StopAsync();
        await app.DisposeAsync();
    }

    public async Task RestartAsync()
    {
        await StopAsync();
        await StartAsync();
    }

    /// <summary>Changes entities with one of the app's own contexts, and saves them, as an endpoint would.</summary>
    public Task SaveAsync(Action<TDb> change) => WithDbAsync(db =>
    {
        change(db);
        return db.SaveChangesAsync();
    });

    /// <summary>Runs a query or command with one of the app's own contexts.</summary>
    public async Task<T> WithDbAsync<T>(Func<TDb, Task<T>> work)
    {
        await using var scope = Services.CreateAsyncScope();
        return await work(scope.ServiceProvider.GetRequiredService<TDb>());
    }

    /// <summary>Passes the changes of one entry straight to the check, as a modified client could. Returns the first reason, or null.</summary>
    public Task<string?> WriteAsync(IEnumerable<Change<JsonObject>> changes, CancellationToken cancel = default) => WriteAsync(changes, [], cancel);

    /// <summary>Likewise, with the steps of a transaction.</summary>
    public async Task<string?> WriteAsync(IEnumerable<Change<JsonObject>> changes, IReadOnlyList<TransactionStep> steps, CancellationToken cancel = default)
    {
        var rows = changes.Select(change => new DeviceWrite(Family, Family.ScopeOf(change.Name)!, change, new ClaimsPrincipal(), cancel));
        return await EntryWriter.WriteAsync(new([.. rows]) { Steps = steps }) is [var refusal, ..] ? refusal.Reason : null;
    }

    /// <summary>Returns a new device that has opened the user's scope, and has synced.</summary>
    public async Task<RowsDevice> DeviceAsync(string user, string? name = null)
    {
        var device = new RowsDevice(user, name ?? $"{Family.Name}/{user}", Port);
        long start = Stopwatch.GetTimestamp();
        await device.Map.CountAsync();
        await device.SyncAsync();
        if (Stopwatch.GetElapsedTime(start) < OpeningWaitMax || Family.ScopeOf(device.Name) is not { } scope) return device;

        // The opening may have stopped waiting for the rows. A test can have a database that is down.
        await Sync.RefreshAsync(scope).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await device.SyncAsync();
        return device;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _front.Dispose();
        _folder.Dispose();
        foreach (var (level, text) in Log.Lines.Where(line => line.Level >= LogLevel.Warning).Take(20))
            TestContext.Current.TestOutputHelper?.WriteLine($"{level}: {text}");
    }

    private void MapWithOtherModel()
    {
        var options = new DbContextOptionsBuilder<TDb>();
        database.Configure(options);
        using var db = (TDb)Activator.CreateInstance(typeof(TDb), options.EnableServiceProviderCaching(false).Options)!;
        _otherModel = db.Model;
        Assert.Same(_otherModel, Family.Tables[0].EntityType.Model);
        _otherModel = null;
    }

    private WebApplicationBuilder CreateBuilder()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Configuration.Sources.Clear();
        builder.Configuration.AddInMemoryCollection([new("Hhs:data-directory", Folder)]);
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Host.UseDefaultServiceProvider(options => options.ValidateScopes = true);
        builder.Logging.ClearProviders().AddProvider(Log).AddFilter("Microsoft", LogLevel.Warning);
        builder.Services.AddAuthorization().AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.AddAuthentication("Name").AddScheme<AuthenticationSchemeOptions, NameAuthentication>("Name", null);
        builder.Services.Configure<HhsLoginOptions>(options => options.CallbackTimeout = Hang.Wait);
        builder.Services.AddDbContext<TDb>(options =>
        {
            database.Configure(options);
            options.ConfigureWarnings(warnings => warnings.Log(Microsoft.EntityFrameworkCore.Diagnostics.CoreEventId.ManyServiceProvidersCreatedWarning));
            ConfigureDb?.Invoke(options);
            if (_otherModel is not null) options.UseModel(_otherModel);
        });
        addRows(builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")));
        Cluster?.Configure(builder);
        Configure?.Invoke(builder);
        return builder;
    }

    // A little below the time for which the opening of a published scope waits.
    private static readonly TimeSpan OpeningWaitMax = TimeSpan.FromSeconds(9);
}

/// <summary>Takes a bearer token as the user's name.</summary>
internal sealed class NameAuthentication(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory loggers, UrlEncoder encoder)
    : AuthenticationHandler<AuthenticationSchemeOptions>(options, loggers, encoder)
{
    protected override Task<AuthenticateResult> HandleAuthenticateAsync()
    {
        if (Request.Headers.Authorization.ToString().Split(' ', 2) is not ["Bearer", var user]) return Task.FromResult(AuthenticateResult.NoResult());
        var identity = new ClaimsIdentity([new(ClaimTypes.Name, user), new(ClaimTypes.NameIdentifier, user)], Scheme.Name);
        return Task.FromResult(AuthenticateResult.Success(new(new(identity), Scheme.Name)));
    }
}
