// A board for each team, behind the app's own login. Start it in this folder with: dotnet run
using System.Collections.Concurrent;
using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Hosting;

// THESE DEMO USERS HAVE NO PASSWORD: anybody can log in as any of them. Replace this table and /login before others can reach the app.
// The table is in memory, so a restart brings removed users back.
var people = new ConcurrentDictionary<string, Person>
{
    ["ann"] = new("ann", Team: "a", IsEditor: true),
    ["eve"] = new("eve", Team: "a", IsEditor: true),
    ["vic"] = new("vic", Team: "a", IsEditor: false),
    ["bob"] = new("bob", Team: "b", IsEditor: true),
};
Person? PersonOf(ClaimsPrincipal user) => people.GetValueOrDefault(user.Identity?.Name ?? "");

var builder = WebApplication.CreateBuilder(args);
// The section names the data folder. Without it, as after a start in another folder, the data would be only in memory.
builder.Services.AddHhs(builder.Configuration.GetRequiredSection("Hhs")).AddMaps<Card>("boards");   // boards/a, boards/b
builder.Services.Configure<HhsLoginOptions>(options =>
{
    options.WipeOnLostAccess = true;             // a removed user's browser erases the board
    options.DailyBytesMax = 16 * 1024 * 1024;    // for each user, because the server holds an open board in memory
});
builder.Services.AddAuthentication().AddCookie(cookie => cookie.Events.OnRedirectToLogin = login => Results.Unauthorized().ExecuteAsync(login.HttpContext));
builder.Services.AddAuthorization();
var app = builder.Build();
app.UseFileServer();

app.MapHhs("/sync", (ClaimsPrincipal user, string name) =>
    PersonOf(user) is not { } me || name != $"boards/{me.Team}" ? Access.None
    : me.IsEditor ? Access.Write : Access.Read).RequireAuthorization();

app.MapPost("/login/{name}", (string name) => people.ContainsKey(name)
    ? Results.SignIn(new(new ClaimsIdentity([new(ClaimTypes.Name, name)], "Cookies")), new() { IsPersistent = true })
    : Results.Unauthorized());
app.MapPost("/logout", () => Results.SignOut());
app.MapGet("/people", () => people.Values.OrderBy(person => person.Name));

// The server reads the same cards as the page.
app.MapGet("/report", async (ClaimsPrincipal user, IReplicatedMaps<Card> boards) => PersonOf(user) is { } me
    ? Results.Ok(await boards[me.Team].Where(card => !card.Done).ToListAsync())
    : Results.Unauthorized());

// An editor removes somebody of the same team.
app.MapDelete("/people/{name}", async (string name, ClaimsPrincipal user, HhsUsers users) =>
{
    if (PersonOf(user) is not { IsEditor: true } me || people.GetValueOrDefault(name)?.Team != me.Team) return Results.StatusCode(403);
    people.TryRemove(name, out _);
    await users.RevokeAsync(name);
    return Results.NoContent();
});
app.Run();

record Card(string Title, bool Done);
record Person(string Name, string Team, bool IsEditor);
