using System.Text.Json.Serialization;

namespace Hhs.Bench.Devices;

/// <summary>The work that <see cref="DeviceScenario"/> gives to both stores. A write is on the disk when it returns.</summary>
internal interface ITodoApp : IAsyncDisposable
{
    /// <summary>Writes new items in one call.</summary>
    Task PutAsync(string list, IEnumerable<Todo> todos);

    /// <summary>Fills a list as a user who adds the items one by one, and then edits each of them once a week.</summary>
    Task EditAsync(string list, int items, int weeks);

    /// <summary>Reads a list or its first page, sorted by text.</summary>
    Task<IReadOnlyList<Todo>> ShowAsync(string list, bool isFirstPage);
}

internal sealed record Todo(string Text, bool Done, int Rank, string Note)
{
    public static Todo Of(int number) => new($"thing number {number * 7919L % 1_000_003}", number % 3 == 0, number, "");

    public static string KeyOf(int number) => $"k{number:D6}";

    public Todo EditedIn(int week) => week % 2 == 0 ? this with { Done = !Done } : this with { Note = $"edited in week {week}" };
}

[JsonSerializable(typeof(Todo))]
internal sealed partial class TodoJson : JsonSerializerContext;
