using System.Security.Claims;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Hosting.Configuration;
using Hhs.Actors.Collections;
using Hhs.Cluster;
using Hhs.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.BoardApp;

/// <summary>An instance of a cluster, with the lines of the previous release's manual. Everybody is logged in, so it is for tests alone.</summary>
internal static class BoardInstance
{
    public static async Task RunAsync(string[] settings)
    {
        var builder = WebApplication.CreateSlimBuilder(settings);
        builder.Logging.ClearProviders().AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace).SetMinimumLevel(LogLevel.Warning);
        var hhs = builder.Configuration.GetSection("Hhs");
        var cluster = ConfigurationFactory.ParseString(Patient).WithFallback(ClusterNode.Configure(hhs.ToHocon()));
        builder.Services.AddHhs(hhs).AddLogs<Card>("notes");
        builder.Services.Configure<HhsOptions>(options => options.Settings = ClusterNode.Join(options.Settings));
        builder.Services.AddAkka("hhs", akka => akka
            .AddHocon(cluster, HoconAddMode.Append)
            .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
            .WithHhs());
        builder.Services.Configure<HhsLoginOptions>(options => options.WebFolder = AppContext.BaseDirectory).AddHealthChecks().AddHhs();

        await using var app = builder.Build();
        app.Use((http, next) =>
        {
            http.User = new(new ClaimsIdentity([new(ClaimTypes.Name, "ann")], "Token"));
            return next(http);
        });
        app.MapHhs("/sync", (ClaimsPrincipal _, string _) => Access.Write);
        app.MapHealthChecks("/ready");
        app.MapPost("/notes/{log}/{title}", (string log, string title, IReplicatedLogs<Card> notes) => notes[log].AppendAsync(new Card(title)));
        app.MapGet("/notes/{log}", async (string log, IReplicatedLogs<Card> notes) => (await notes[log].ReadAsync()).Select(note => note.Item!.Title));
        await app.RunAsync();
    }

    // A busy machine must not be taken for a dead one.
    private const string Patient = "akka.cluster.failure-detector.acceptable-heartbeat-pause = 120s";
}
