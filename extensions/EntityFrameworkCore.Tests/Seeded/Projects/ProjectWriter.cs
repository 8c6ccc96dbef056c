using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Peer;
using Item = System.Collections.Generic.KeyValuePair<string, System.Text.Json.Nodes.JsonObject>;

namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>Writes one random transaction that frees a project's key or slug, and gives it to another row. It uses only the ordinary client.</summary>
internal sealed class ProjectWriter(Device device, Script script)
{
    private readonly IReplicatedMap<JsonObject> _projects = device.Rows.Table<JsonObject>("Project"), _memos = device.Rows.Table<JsonObject>("Memo");
    private readonly List<(string Text, Action<RowTransaction> Write)> _steps = [];

    public async Task WriteAsync()
    {
        Item[] projects = await SortedAsync(_projects), memos = await SortedAsync(_memos);
        var target = script.Pick(projects.Where(project => script.Rows.Next(4) == 0 || !IsDevices(project)));
        if (target.Key is null) return;
        var other = script.Pick(projects.Where(project => project.Key != target.Key));
        int kind = script.Rows.Next(8);
        if (kind == 0)
        {
            await PutTogetherAsync(target);
            return;
        }
        Free(target, other, kind);
        Take(target, other, takesKey: kind < 5);
        for (int count = script.Rows.Next(3); count > 0; count--) AddAnyStep(script.Pick([target, other]), script.Pick(memos));
        await TransactAsync(script.Rows.Next(2) == 0 ? _steps : [.. _steps.OrderBy(_ => script.Rows.Next())]);
    }

    /// <summary>Replaces a project by a new one with the same key and slug.</summary>
    public async Task ReplaceAsync(string id)
    {
        var target = (await SortedAsync(_projects)).Single(project => IdOf(project) == id);
        Remove(_projects, target);
        Add(id, SlugOf(target));
        await TransactAsync(_steps);
    }

    private void Free(Item target, Item other, int kind)
    {
        if (kind >= 5) Set(_projects, target, "slug", script.NextValue());
        else if (kind <= 2 || other.Key is null) Remove(_projects, target);
        else if (kind == 3 && (string?)target.Value["parentId"] is { } parent) Remove(_projects, new(parent, new() { ["name"] = "its parent" }));
        else
        {
            Set(_projects, target, "parentId", other.Key);
            Remove(_projects, other);
        }
    }

    private void Take(Item target, Item other, bool takesKey)
    {
        int kind = script.Rows.Next(4);
        if (takesKey && kind == 0) PutAgain(target);
        else if (takesKey) Add(IdOf(target), kind == 1 ? script.NextValue() : SlugOf(target));
        else if (kind < 2 && other.Key is not null) Set(_projects, other, "slug", SlugOf(target));
        else Add(script.NextValue(), SlugOf(target));
    }

    // These steps repeat a row, or come between the two others.
    private void AddAnyStep(Item project, Item memo)
    {
        switch (script.Rows.Next(6))
        {
            case 0 when project.Key is not null: Set(_projects, project, "slug", SlugOf(project)); break;
            case 1 when project.Key is not null: Remove(_projects, project); break;
            case 2 when memo.Key is not null: Remove(_memos, memo); break;
            case 3 when memo.Key is not null: Set(_memos, memo, "projectId", project.Key); break;
            case 4: Add(script.NextValue(), script.NextValue()); break;
            default: AddMemo(project.Key); break;
        }
    }

    private void Add(string id, string slug)
    {
        var row = NewProject(id, slug);
        _steps.Add(($"add {row.ToJsonString()}", rows => rows.Add(_projects, row)));
    }

    private void PutAgain(Item project)
    {
        var row = NewProject(IdOf(project), SlugOf(project));
        _steps.Add(($"put {row.ToJsonString()} as {project.Key}", rows => rows.Put(_projects, project.Key, row)));
    }

    private void AddMemo(string? project)
    {
        JsonObject row = new() { ["projectId"] = project, ["name"] = script.NextValue() };
        _steps.Add(($"add the memo {row.ToJsonString()}", rows => rows.Add(_memos, row)));
    }

    private void Set(IReplicatedMap<JsonObject> table, Item row, string column, string? value) =>
        _steps.Add(($"set {column} of {NameOf(row)} to {value}", rows => rows.Update(table, row.Key, item => With(item, column, value))));

    private void Remove(IReplicatedMap<JsonObject> table, Item row) => _steps.Add(($"remove {NameOf(row)}", rows => rows.Remove(table, row.Key)));

    private async Task TransactAsync(List<(string Text, Action<RowTransaction> Write)> steps)
    {
        try
        {
            await device.Rows.TransactAsync(rows => steps.ForEach(step => step.Write(rows)));
            script.Note($"{device} tries [{string.Join(", ", steps.Select(step => step.Text))}]");
        }
        catch (HhsException error) when (error.Message.Contains("there is no row", StringComparison.Ordinal))
        {
            // A step edits a row that an earlier step has removed, or that has just left the device.
        }
    }

    // The server first tries the rows of one put together, with deferred constraints.
    private Task<int> PutTogetherAsync(Item target)
    {
        script.Note($"{device} puts {NameOf(target)} with a new slug, and a new project with its former slug");
        Item renamed = new(target.Key, With(target.Value, "slug", script.NextValue()));
        return _projects.PutAsync([renamed, new($"Project:n{Guid.NewGuid():N}", NewProject(script.NextValue(), SlugOf(target)))]);
    }

    private JsonObject NewProject(string id, string slug) => new() { ["id"] = id, ["parentId"] = null, ["slug"] = slug, ["name"] = script.NextValue() };

    private static JsonObject With(JsonObject item, string column, string? value)
    {
        var changed = item.DeepClone().AsObject();
        changed[column] = value;
        return changed;
    }

    private static async Task<Item[]> SortedAsync(IReplicatedMap<JsonObject> table) =>
        [.. (await table.ToDictionaryAsync()).OrderBy(NameOf, StringComparer.Ordinal)];

    private static bool IsDevices(Item project) => NameOf(project)[0] == 'v';

    private static string NameOf(Item row) => Device.NameOf(row.Value);

    private static string IdOf(Item project) => (string)project.Value["id"]!;

    private static string SlugOf(Item project) => (string)project.Value["slug"]!;
}
