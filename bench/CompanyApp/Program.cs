using System.Globalization;
using System.Security.Claims;
using Akka.Hosting;
using Akka.Hosting.Configuration;
using Hhs.Actors.Collections;
using Hhs.Cluster;
using Hhs.CompanyApp;
using Hhs.CompanyApp.Care;
using Hhs.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

// The server of bench/Scenarios/Company. A bearer token or a cookie is the user's name, and the test routes have no login, so never deploy it.
// A user whose name is a number keeps the two shared maps, and `Jobs` maps of her own. Everybody may write everywhere, except in a catalogue.
var builder = WebApplication.CreateBuilder(args);
var config = builder.Configuration;
builder.Logging.ClearProviders().AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace).SetMinimumLevel(LogLevel.Warning);
builder.Logging.AddFilter("Microsoft.Extensions.Diagnostics.HealthChecks", LogLevel.None);   // An instance is unhealthy until it has joined its cluster.

int jobsPerUser = config.GetValue<int>("Jobs");
var care = config.GetSection("Care").Exists() ? new CareApp(config.GetSection("Care")) : null;
care?.AddDatabase(builder.Services);
var health = builder.Services.AddHealthChecks();
bool syncs = config.GetValue("Syncs", true);   // The baseline of `efcore` is this app without Hhs.
if (syncs) AddSync();

await using var app = builder.Build();
app.Use((http, next) =>
{
    string? name = $"{http.Request.Headers.Authorization}".Split(' ') is ["Bearer", var token] ? token : http.Request.Cookies["user"];
    if (name is not null) http.User = new(new ClaimsIdentity([new(ClaimTypes.Name, name)], "Token"));
    return next(http);
});
using var work = new WorkCounter();
app.MapGet("/work", work.Read);
app.MapHealthChecks("/ready");
if (syncs) MapSync();
care?.Map(app);

await app.StartAsync();
Console.WriteLine("listening");
await Task.Factory.StartNew(Console.In.ReadToEnd, TaskCreationOptions.LongRunning);   // The benchmark closes the input to stop the app.
await app.StopAsync();

void AddSync()
{
    var hhs = builder.Services.AddHhs(config.GetSection("Hhs"));
    hhs.AddMaps<Item>("catalogue");
    hhs.AddMaps<Item>("shared").Check((Change<Item> change) => Check(change)).Keep((ClaimsPrincipal user) => SharedMapsOf(user));
    hhs.AddMaps<Item>("jobs").Check((Change<Item> change) => Check(change)).Keep((ClaimsPrincipal user) => JobsOf(user));
    care?.AddRows(hhs);
    builder.Services.Configure<HhsLoginOptions>(options =>
    {
        options.WebFolder = config["WebFolder"];
        options.CheckEvery = config.GetValue("CheckEvery", options.CheckEvery);
    });
    health.AddHhs();
    if (config.GetSection("Hhs:Cluster").Exists()) JoinCluster();
}

void MapSync()
{
    work.CountWebSocketsOf(app);
    app.MapHhs("/sync", (ClaimsPrincipal _, string name) => name.StartsWith("catalogue/", StringComparison.Ordinal) ? Access.Read : Access.Write);
    TestRoutes.Map(app);
    Pages.Map(app);
}

static string? Check(Change<Item> change) => change.After is { Quantity: < 0 } ? "The quantity is negative." : null;

static int? NumberOf(ClaimsPrincipal user) => int.TryParse(user.Identity!.Name, CultureInfo.InvariantCulture, out int number) ? number : null;

static string[] SharedMapsOf(ClaimsPrincipal user) => NumberOf(user) is null ? [] : ["a", "b"];

string[] JobsOf(ClaimsPrincipal user) =>
    NumberOf(user) is { } number ? [.. Enumerable.Range(number * jobsPerUser, jobsPerUser).Select(job => $"{job}")] : [];

// As in docs/server/hosting.md. A single instance never calls this method, so it does not load the cluster's assemblies.
void JoinCluster()
{
    const string LogOnlyWarnings = "akka.loglevel = WARNING";
    var cluster = ClusterNode.Configure(config.GetSection("Hhs").ToHocon());
    builder.Services.Configure<HhsOptions>(options => options.Settings = ClusterNode.Join(options.Settings));
    builder.Services.AddAkka("hhs", akka => akka.AddHocon(cluster, HoconAddMode.Append).AddHocon(LogOnlyWarnings, HoconAddMode.Prepend).WithHhs());
}
