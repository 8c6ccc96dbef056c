using System.Text;
using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The server's descriptions of its item classes. They are stored, so that a page's queries give the same results offline.</summary>
/// <remarks>All state belongs to the event loop.</remarks>
internal sealed class StoredSchemas(IJournal journal)
{
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether to ask the server for schemas. An app does not, because it has the classes themselves.</summary>
    public bool AreWanted { get; set; }

    /// <summary>Completes when the next new or changed schema has arrived.</summary>
    public Task Changed => _changed.Task;

    /// <summary>Returns the schema of a collection, or of a family's name with its slash. Returns null if the server has sent none.</summary>
    public Literal.Array? Find(string name) => FindDescribedName(name) is { } described ? ByName[described] : null;

    /// <summary>Returns true if the server has allowed separate adds to a collection to share an entry.</summary>
    public bool AllowsSharedEntries(string name) =>
        FindDescribedName(name) is { } described && journal.TryGetSetting(SharedPrefix + described, out var stored) && stored.Span is [1];

    /// <summary>Stores a schema. A full store is ignored, because the server repeats the schema on the next connection.</summary>
    public void Add(LoginMessage.Schema message)
    {
        byte[] json = Encoding.UTF8.GetBytes(message.Json);
        var known = ByName.GetValueOrDefault(message.Name);
        if (Parse(json) is not { } schema || (known is null && ByName.Count >= CountMax)) return;
        if (!journal.TryGetSetting(Prefix + message.Name, out var stored) || !stored.Span.SequenceEqual(json))
            OpenObjects.TryStore(() => journal.PutSetting(Prefix + message.Name, json));
        ByName[message.Name] = schema;
        if (message.AllowsSharedEntries != AllowsSharedEntries(message.Name))
            OpenObjects.TryStore(() => journal.PutSetting(SharedPrefix + message.Name, new[] { Convert.ToByte(message.AllowsSharedEntries) }));
        if (schema.Equals(known)) return;

        _changed.SetResult();
        _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private string? FindDescribedName(string name)
    {
        if (ByName.ContainsKey(name)) return name;
        int slash = name.AsSpan(..^1).LastIndexOf('/');
        return slash > 0 ? FindDescribedName(name[..(slash + 1)]) : null;
    }

    private Dictionary<string, Literal.Array?> ByName => field ??= ReadAll();

    private Dictionary<string, Literal.Array?> ReadAll()
    {
        var all = new Dictionary<string, Literal.Array?>(StringComparer.Ordinal);
        foreach (var (key, json) in journal.Settings(Prefix)) all[key[Prefix.Length..]] = Parse(json.Span);
        return all;
    }

    private static Literal.Array? Parse(ReadOnlySpan<byte> json) => LiteralReader.TryRead(json, out var schema, out _) ? schema as Literal.Array : null;

    private const string Prefix = LoginDeviceKeys.Schema, SharedPrefix = LoginDeviceKeys.SharedEntries;
    private const int CountMax = 1024;
}
