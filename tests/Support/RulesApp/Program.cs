// Program.cs
using System.Security.Claims;
using Hhs.Actors.Collections;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;

// The app of docs/server/rules.md, which docs/start/test-your-app.md tests.
var builder = WebApplication.CreateBuilder(args);
var hhs = builder.Services.AddHhs(builder.Configuration.GetSection("Hhs"));

hhs.AddMaps<Comment>("comments").Check((Change<Comment> change) =>
    change.Before is { } old && old.Author != change.UserId ? "Only the author can change this."
    : change.After is { } next && next.Author != change.UserId ? "Write in your own name." : null);

hhs.AddMaps<Job>("jobs").Check((ClaimsPrincipal user, Change<Job> change) =>
    change.Before is { IsClosed: true } && !user.IsInRole("dispatcher") ? "This job is closed." : null);

hhs.AddLogs<Visit>("visits").Check(async (Change<Visit> change, IReplicatedMaps<Job> jobs, CancellationToken cancel) =>
{
    string team = change.Name["visits/".Length..];
    return await jobs[team].GetAsync(change.After!.Job, cancel) is null ? "There is no such job." : null;
});

builder.Services.AddAuthentication().AddCookie();
builder.Services.AddAuthorization().AddDataProtection().UseEphemeralDataProtectionProvider();
var app = builder.Build();
app.MapHhs("/sync", (ClaimsPrincipal user, string name) => Access.Write).RequireAuthorization();
app.Run();

internal sealed record Comment(string Author, string Text);

internal sealed record Job(string Title, bool IsClosed);

internal sealed record Visit(string Job);
