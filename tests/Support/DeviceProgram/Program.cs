using System.Globalization;
using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.DeviceProgram;
using Hhs.Model;
using Hhs.Peer;

// An app with one map and a group. Arguments: its folder, then its relays. It reads a command from each line, and answers with one line.
var pause = new MigrationPause();
await using var hhs = new HhsPeer { Folder = args[0], Peers = args[1..], MigrationProgress = pause };
var todos = hhs.Map("todos", AppJson.Default.Todo);
while (Console.ReadLine() is { } line)
{
    try
    {
        Console.WriteLine(line.Split(' ') switch
        {
            ["count"] => $"{await todos.CountAsync()}",
            ["curves"] => Ed25519.Library,
            ["fill", var prefix, var count] => $"{await todos.PutAsync(Items(prefix, int.Parse(count, CultureInfo.InvariantCulture)))}",
            ["invite"] => await todos.InviteAsync(),
            ["migrate", var step] => await MigrateAsync(int.Parse(step, CultureInfo.InvariantCulture)),
            ["query"] => await QueryAsync(),
            ["rules"] => await RulesAsync(),
            ["show"] => await ShowAsync(),
            ["sync", var seconds] => $"{await hhs.SyncAsync(TimeSpan.FromSeconds(int.Parse(seconds, CultureInfo.InvariantCulture)))}",
            ["write", var prefix] => await WriteAsync(prefix),
            _ => $"no such command: {line}",
        });
    }
    catch (Exception refused) when (refused is HhsException or JournalException)
    {
        Console.WriteLine($"refused: {refused.Message}");
    }
}

static IEnumerable<KeyValuePair<string, Todo>> Items(string prefix, int count) => Enumerable.Range(0, count).Select(number =>
    KeyValuePair.Create($"{prefix}{number}", new Todo($"{prefix}{number}", number % 2 == 1, (Urgency)(number % 3), DateTime.UnixEpoch.AddDays(number))));

async Task<string> MigrateAsync(int step)
{
    pause.StepsLeft = step;
    await hhs.OpenAsync();
    return "migrated";
}

async Task<string> ShowAsync()
{
    using var rows = todos.Live(todo => todo.Text);
    await rows.Loaded;
    return string.Join(' ', rows.Select(row => row.Item.Text));
}

// Four writers go on until they are killed or refused. Each write that has returned is a line.
async Task<string> WriteAsync(string prefix)
{
    await Task.WhenAll("abcd".Select(async writer =>
    {
        foreach (var (key, todo) in Items(prefix + writer, int.MaxValue))
        {
            await todos.PutAsync(key, todo);
            Console.WriteLine(key);
        }
    }));
    return "done";
}

async Task<string> QueryAsync()
{
    var (wanted, after) = (new[] { Urgency.Low, Urgency.High }, DateTime.UnixEpoch);
    using var open = todos.Where(todo => !todo.Done && wanted.Contains(todo.Urgency) && todo.Due > after.AddDays(1))
        .OrderByDescending(todo => todo.Urgency).ThenBy(todo => todo.Due).Live();
    await open.Loaded;
    var urgent = await todos.WhereAsync(todo => todo.Urgency, Urgency.High);
    string stored = string.Concat((await (await todos.RecordAsync()).FieldsAsync()).Select(field => field.Value?.ToString()));
    return $"{string.Join(' ', open.Select(row => row.Key))}; {urgent.Count} urgent; by name: {stored.Contains("\"High\"", StringComparison.Ordinal)}";
}

// A space with rules finds its maps and their item types through the constructor of a class.
async Task<string> RulesAsync()
{
    const string Rules = """
        { "maps": {
            "Todos": { "fields": { "text": "string", "done": "bool", "urgency": "string", "due": "string" },
              "add": { "Keep calm.": "after.urgency != 'High'" } },
            "Scores": { "fields": { "points": "int", "price": "number" }, "add": { "Use your own key.": "key == author" }, "edit": {} } } }
        """;
    var board = await hhs.Groups.OpenAsync<Board>("board", Rules, AppJson.Default);
    string me = board.Me;
    var todo = new Todo("tea", false, Urgency.Normal, DateTime.UnixEpoch);
    var outcome = await board.TransactAsync((maps, tx) => tx
        .Put(maps.Todos, "tea", todo).Put(maps.Scores, me, new(1, 1.10m)).Increment(maps.Scores, me, score => score.Points, 2));
    await outcome.WhenFinalAsync();
    string? refusal = await board.WhyRefusedAsync((maps, tx) => tx.Put(maps.Todos, "now", todo with { Urgency = Urgency.High }));
    var (points, price) = (await board.ReadFinalAsync(maps => maps.Scores))[me];
    using var calm = board.Map(maps => maps.Todos).Where(each => each.Urgency == Urgency.Normal).OrderBy(each => each.Due).Live();
    await calm.Loaded;
    return FormattableString.Invariant($"{calm.Single().Item.Urgency}; {points} at {price}; {refusal}");
}

namespace Hhs.DeviceProgram
{
    /// <summary>Halts a migration at one of its steps, until the process is killed.</summary>
    internal sealed class MigrationPause : IProgress<double>
    {
        public int StepsLeft { get; set; } = -1;

        public void Report(double value)
        {
            if (StepsLeft-- != 0) return;
            Console.WriteLine("paused");
            Console.In.ReadToEnd();
        }
    }

    internal enum Urgency { Low, Normal, High }

    internal sealed record Todo(string Text, bool Done, Urgency Urgency, DateTime Due);

    internal sealed record Score(long Points, decimal Price);

    internal sealed record Board(MapMember<Todo> Todos, MapMember<Score> Scores);

    [JsonSerializable(typeof(Score))]
    [JsonSerializable(typeof(Todo))]
    internal sealed partial class AppJson : JsonSerializerContext;
}
