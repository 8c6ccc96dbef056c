using System.Security.Claims;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Hosting.Configuration;
using Hhs.Actors.Collections;
using Hhs.Cluster;
using Hhs.Hosting;
using Hhs.InvoiceApp;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

// One instance of the app of docs/server/feed.md. Anybody can log in under any name, so it is for tests alone.
var builder = WebApplication.CreateBuilder(args);
var hhs = builder.Configuration.GetSection("Hhs");
var killer = new CommitKiller { Moment = builder.Configuration["Kill"] };
builder.Services.AddHhs(hhs).AddMaps<Job>("jobs");
builder.Services.AddDbContextFactory<Books>(options => options.UseNpgsql(builder.Configuration["Books"]).AddInterceptors(killer));
builder.Services.AddHostedService<InvoiceWorker>();
builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
builder.Services.AddAuthorization().AddAuthentication().AddBearerToken();
builder.Services.AddHealthChecks().AddHhs();
if (hhs.GetSection("cluster").Exists())
{
    // A busy machine must not be taken for a dead one.
    var timeouts = ConfigurationFactory.ParseString(
        "akka.cluster { failure-detector.acceptable-heartbeat-pause = 20s, split-brain-resolver.stable-after = 5s, down-removal-margin = 2s }");
    var cluster = timeouts.WithFallback(ClusterNode.Configure(hhs.ToHocon()));
    builder.Services.Configure<HhsOptions>(options => options.Settings = ClusterNode.Join(options.Settings));
    builder.Services.AddAkka("hhs", akka => akka.AddHocon(cluster, HoconAddMode.Append).WithHhs());
}

var app = builder.Build();
app.MapHhs("/sync", (ClaimsPrincipal user, string name) => Access.Write).RequireAuthorization();
app.MapHealthChecks("/ready");
app.MapGet("/login/{user}", (string user) => Results.SignIn(new(new ClaimsIdentity([new(ClaimTypes.Name, user)], "test"))));
app.MapGet("/author/{team}/{job}", async (string team, string job, IReplicatedMaps<Job> jobs) =>
{
    var changes = (await jobs[team].ChangesSinceAsync(null).FirstAsync()).Changes;
    return $"{(await jobs[team].AuthorsAsync())[job].UserId} {changes.Single(change => change.Key == job).UserId}";
});

await using (var db = await app.Services.GetRequiredService<IDbContextFactory<Books>>().CreateDbContextAsync()) await db.Database.EnsureCreatedAsync();
await app.StartAsync();
Console.WriteLine($"address {app.Urls.Single()}");
await Task.Run(Console.In.ReadToEnd);   // ends with the test's process
