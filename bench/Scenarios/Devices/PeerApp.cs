using Hhs.Actors.Collections;
using Hhs.Peer;

namespace Hhs.Bench.Devices;

/// <summary>To-do lists as maps of an <see cref="HhsPeer"/> with default settings, without a login or encryption.</summary>
internal sealed class PeerApp(string folder) : ITodoApp
{
    private readonly HhsPeer _peer = new() { Folder = folder };

    public Task PutAsync(string list, IEnumerable<Todo> todos) =>
        Map(list).PutAsync(todos.Select(todo => KeyValuePair.Create(Todo.KeyOf(todo.Rank), todo)));

    // Each write is awaited, so that it gets an entry of its own.
    public async Task EditAsync(string list, int items, int weeks)
    {
        var map = Map(list);
        for (int item = 0; item < items; item++) await map.PutAsync(Todo.KeyOf(item), Todo.Of(item));
        for (int week = 1; week <= weeks; week++)
        {
            for (int item = 0; item < items; item++) await map.UpdateAsync(Todo.KeyOf(item), todo => todo.EditedIn(week));
        }
    }

    public async Task<IReadOnlyList<Todo>> ShowAsync(string list, bool isFirstPage)
    {
        using var rows = isFirstPage ? Map(list).OrderBy(todo => todo.Text).Take(DeviceScenario.PageSize).Live() : Map(list).Live(todo => todo.Text);
        await rows.Loaded;
        return [.. rows.Select(row => row.Item)];
    }

    public ValueTask DisposeAsync() => _peer.DisposeAsync();

    private IReplicatedMap<Todo> Map(string list) => _peer.Map(list, TodoJson.Default.Todo);
}
