using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")).AddMap<Todo>("todos");
builder.Services.AddHealthChecks().AddHhs();
builder.Services.AddProblemDetails();
var app = builder.Build();

// What the node refuses, such as a bad invitation, is answered with 400 and the reason. A request that cannot be read is no failure of the app, either.
app.UseExceptionHandler(new ExceptionHandlerOptions { StatusCodeSelector = failure => (failure as BadHttpRequestException)?.StatusCode ?? 500 });

app.MapGet("/todos", (IReplicatedMap<Todo> todos, CancellationToken cancel) => todos.ToDictionaryAsync(cancel));
app.MapPost("/todos", (Todo todo, IReplicatedMap<Todo> todos, CancellationToken cancel) => todos.AddAsync(todo, cancel));   // answers its key
app.MapPut("/todos/{key}", (string key, Todo todo, IReplicatedMap<Todo> todos, CancellationToken cancel) => todos.SaveAsync(key, todo, cancel));
app.MapGet("/invitation", (IReplicatedMap<Todo> todos, CancellationToken cancel) => todos.InviteAsync(cancel));
app.MapPost("/join", async (string invitation, IReplicatedMap<Todo> todos, CancellationToken cancel) =>
{
    await todos.JoinAsync(invitation, cancel);
    await (await todos.RecordAsync(cancel)).Object.WhenSyncedAsync(cancel);   // until the to-dos are here
});
app.MapPut("/photos/{key}/{name}", async (string key, string name, Stream body, IReplicatedMap<Todo> todos, AttachmentStore files, CancellationToken cancel) =>
{
    var photo = await files.AddAsync(body, name, cancel: cancel);
    return await todos.UpdateAsync(key, todo => todo with { Photo = photo }, cancel) is null ? Results.NotFound() : Results.NoContent();
});
app.MapGet("/photos/{key}", async (string key, IReplicatedMap<Todo> todos, AttachmentStore files, CancellationToken cancel) =>
    (await todos.GetAsync(key, cancel))?.Photo is { } photo
        ? Results.Stream(await files.OpenAsync(photo, cancel), photo.SafeType, enableRangeProcessing: true)
        : Results.NotFound());
app.MapHealthChecks("/health");
app.Run();

record Todo(string Text, bool Done, Attachment? Photo = null, [Version] string? Version = null);   // merges property by property
