// Program.cs
using System.Net;
using System.Security.Claims;
using Akka.Hosting;
using Hhs.Actors.Collections;
using Hhs.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

// One instance of the app of docs/server/hosting.md. Anybody can log in under any name, so it is for tests alone.
var builder = WebApplication.CreateBuilder(args);
var config = builder.Configuration;
// A busy machine must not be taken for a dead one.
const string Patient = "akka.cluster { failure-detector.acceptable-heartbeat-pause = 20s, split-brain-resolver.stable-after = 5s, down-removal-margin = 2s }";
builder.Services.AddHhs(config).AddMaps<Card>("boards");
builder.Services.AddAkka("hhs", akka => akka
    .AddHocon(Patient, HoconAddMode.Prepend)
    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
    .WithHhsCluster(config));
builder.Services.AddDataProtection().SetApplicationName("team").PersistKeysToFileSystem(new(config["Keys"]!));

builder.Services.AddHhs(_ => { }).AddMaps<Note>("notes").Check((Change<Note> change) =>
    File.Exists(Path.Combine(config["Members"]!, "broken")) ? throw new IOException("the app's database is down")
    : change.Before is not null ? $"{change.UserId} is too late." : null);

// The regular check would hide news that does not reach the other instance.
builder.Services.Configure<HhsLoginOptions>(options => (options.CheckEvery, options.WebFolder) = (TimeSpan.FromHours(1), config["WebFolder"]));
builder.Services.AddAuthorization().AddCors().AddHealthChecks().AddHhs();
builder.Services.AddAuthentication("Cookies").AddBearerToken("Token")
    .AddCookie(cookie => cookie.ForwardDefaultSelector = http => http.Request.Headers.Authorization.Count > 0 ? "Token" : null);

var app = builder.Build();
app.UseForwardedHeaders(new()
{
    ForwardedHeaders = ForwardedHeaders.XForwardedFor | ForwardedHeaders.XForwardedProto,
    KnownProxies = { IPAddress.Parse(config["Proxy"]!) },
});
app.UseCors().UseAuthentication().UseAuthorization();
app.MapHhs("/sync", AccessOf).RequireAuthorization()
    .RequireCors(cors => cors.WithOrigins(config["OtherOrigin"]!).WithHeaders("Authorization", "Content-Type"));

app.MapHealthChecks("/ready");
app.MapGet("/", () => Results.Content("<!DOCTYPE html>", "text/html"));
app.MapGet("/login/{scheme}/{user}", (string scheme, string user) =>
    Results.SignIn(new(new ClaimsIdentity([new(ClaimTypes.Name, user)], scheme)), authenticationScheme: scheme));
app.MapGet("/refresh/{user}", (string user, HhsUsers users) => users.RefreshAsync(user));
app.MapGet("/revoke/{user}", (string user, HhsUsers users) => users.RevokeAsync(user));
app.MapGet("/devices/{user}", (string user, HhsUsers users) => users.DevicesAsync(user));
app.MapGet("/forget", (IReplicatedMaps<Note> notes) => notes.ForgetHistoryAsync("all"));
app.MapGet("/titles/{team}", async (string team, IReplicatedMaps<Card> boards) =>
    (await boards[team].ToDictionaryAsync()).Values.Select(card => card.Title).Order(StringComparer.Ordinal));

await app.StartAsync();
Console.WriteLine($"address {app.Urls.Single()}");
await Task.Run(Console.In.ReadToEnd);   // ends with the test's process

// A folder with a file for each member stands for the app's database.
Access AccessOf(ClaimsPrincipal user, string name) =>
    name == "notes/all" || File.Exists(Path.Combine(config["Members"]!, name, user.Identity!.Name!)) ? Access.Write : Access.None;

internal sealed record Card(string Title);

internal sealed record Note(string Title);
