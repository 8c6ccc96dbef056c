using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>Snapshot of a user's home object, the private record that lists the user's objects, devices and names.</summary>
/// <remarks>
/// Each field name has two words. A field named <c>OBJECTID DEVICEID</c> says that a device has an object, and <c>group:OBJECTID DEVICEID</c>
/// says the same of a group.
/// Other fields are named by a kind and a key, as in <c>person KEYID</c>. Source: docs/protocol/private.md#home.
/// </remarks>
/// <param name="Fields">The fields that the user's devices have written, including revoked devices, sorted by name.</param>
/// <param name="Devices">The user's devices, according to the object's log.</param>
internal sealed record HomeRecord(IReadOnlyList<HomeField> Fields, HomeDevices Devices)
{
    /// <summary>An instance without fields or devices, for a device that has no home object.</summary>
    public static readonly HomeRecord Empty = new([], new());

    // All fields about each object, including those of other people, whom a stolen device has made members.
    private ILookup<ContentHash?, HomeField> Listings { get; init; } = Array.Empty<HomeField>().ToLookup(one => one.Object);

    private PrivateLog Log { get; init; } = new();

    /// <summary>In a result of <see cref="ReadHistoryAsync"/>, each removed field with the device that removed it.</summary>
    public IReadOnlyList<(string Field, KeyId Device)> Removals { get; private init; } = [];

    /// <summary>The names that the user has given to people and devices.</summary>
    public HomeNames Names => new(this);

    /// <summary>
    /// Reads the local copy of a home object.
    /// The result has no fields while this device lacks the key to decrypt them.
    /// </summary>
    public static async Task<HomeRecord> ReadAsync(ObjectHandle home)
    {
        // Read the fields first and the log second. Each field's author is looked up in the log, so the log must be at least as new as the fields.
        var fields = await OrEmptyAsync(new RecordHandle(home).FieldsAsync(null, CancellationToken.None)).ConfigureAwait(false);
        var log = await PrivateLog.ReadAsync(home).ConfigureAwait(false);
        return From(fields.Select(field => HomeField.Read(field.Name, field.Value, field.Winner.Entry, log)), log);
    }

    /// <summary>Works like <see cref="ReadAsync"/>, but returns every value that a field has ever had, because a thief can remove fields.</summary>
    public static async Task<HomeRecord> ReadHistoryAsync(ObjectHandle home)
    {
        var log = await PrivateLog.ReadAsync(home).ConfigureAwait(false);
        var entries = log.Entries;
        var operations = await OrEmptyAsync(home.AskAsync<IReadOnlyList<Literal?>>(new MemberMessages.GetOperations(entries))).ConfigureAwait(false);
        var read = new List<HomeField?>();
        var removals = new List<(string, KeyId)>();
        foreach (var (entry, operation) in entries.Zip(operations))
        {
            var fields = (operation as Literal.Map)?["fields"];
            if (fields is Literal.Array removed)
                removals.AddRange(removed.Items.ToArray().OfType<Literal.String>().Select(name => (name.Value, log.AuthorOf(entry))));
            if (fields is not Literal.Map written) continue;
            foreach (var (name, value) in written.Entries) read.Add(HomeField.Read(name, value, entry, log));
        }
        return From(read, log) with { Removals = removals };
    }

    /// <summary>Returns the fields of one kind, such as <c>person</c>.</summary>
    public IEnumerable<HomeField> Of(string kind) => Fields.Where(field => field.Kind == kind);

    /// <summary>Returns the value of a field, or null if the field does not exist.</summary>
    public Literal.Map? ValueOf(string kind, string key) => Fields.FirstOrDefault(field => field.Kind == kind && field.Key == key)?.Value;

    /// <summary>Returns whether the device that wrote a field has not been revoked.</summary>
    public bool IsTrusted(HomeField field) => !Devices.IsRemoved(field.Device);

    /// <summary>Looks up which copy replaced an object after a change of the recovery phrase. Returns null if the object was not replaced.</summary>
    public HomeMove? MoveOf(ContentHash id) =>
        Of(HomeMove.Kind).Where(IsTrusted).FirstOrDefault(field => field.Key == id.ToString()) is { } move ? HomeMove.Read(move.Value) : null;

    /// <summary>The user's private objects that this record lists, sorted by id.</summary>
    public IReadOnlyList<HomeObject> Objects =>
    [
        .. Fields.Where(one => one.Object is not null).GroupBy(one => one.Object).OrderBy(of => $"{of.Key}", StringComparer.Ordinal)
            .Select(of => ObjectOf([.. of.Any(IsTrusted) ? of.Where(IsTrusted) : of])),
    ];

    /// <summary>Returns the objects that have a name on any of the user's devices, except on revoked ones. Those that a copy has replaced come last.</summary>
    /// <remarks>Several objects can match, because a replaced object keeps its name on the devices that do not know of the copy yet.</remarks>
    public IEnumerable<HomeObject> ObjectsNamed(string name)
    {
        var named = Fields.Where(field => IsTrusted(field) && field.Value.Text("name") is { } text && NameNormalizer.AreSame(text, name));
        var ids = named.Select(field => field.Object).ToHashSet();
        return Objects.Where(one => ids.Contains(one.Id)).OrderBy(one => MoveOf(one.Id) is not null);
    }

    /// <summary>
    /// In a result of <see cref="ReadHistoryAsync"/>, returns true if a suspect field listed an object before any trusted device did.
    /// A back-dated field does not achieve that, because it is not in the history of the others.
    /// </summary>
    public bool IsIntroducedBy(ContentHash id, Func<HomeField, bool> isSuspect)
    {
        if (!Listings[id].Any(isSuspect)) return false;
        var later = Log.Since(Listings[id].Where(isSuspect).Select(field => field.Entry));
        return Listings[id].Where(field => Devices.HasCard(field.Device) && IsTrusted(field)).All(field => later.Contains(field.Entry));
    }

    private static HomeRecord From(IEnumerable<HomeField?> fields, PrivateLog log)
    {
        var devices = new HomeDevices(log);
        HomeField[] all = [.. fields.OfType<HomeField>()];
        return new([.. all.Where(field => devices.HasCard(field.Device))], devices) { Listings = all.ToLookup(field => field.Object), Log = log };
    }

    private HomeObject ObjectOf(HomeField[] fields)
    {
        return new(fields[0].Object!.Value, Text("name"), Text("from"))
        {
            IsTrusted = IsTrusted(fields[0]), Pin = GroupPin.Latest(fields.Where(IsTrusted).Select(field => field.Value.Text("pin"))),
        };

        string? Text(string property) => fields.Select(field => field.Value.Text(property)).FirstOrDefault(text => text is not null);
    }

    private static async Task<IReadOnlyList<T>> OrEmptyAsync<T>(Task<IReadOnlyList<T>> reading)
    {
        try
        {
            return await reading.ConfigureAwait(false);
        }
        catch (HhsException refused) when (AccessErrors.IsUnreadable(refused.Why))
        {
            return [];
        }
    }
}

/// <summary>A field of the home object. Its name consists of two words.</summary>
/// <param name="Kind">The first word of the field's name.</param>
/// <param name="Key">The second word of the field's name.</param>
/// <param name="Value">The field's value.</param>
/// <param name="Device">The device that wrote the field, as its signature in the log proves.</param>
internal sealed record HomeField(string Kind, string Key, Literal.Map Value, KeyId Device)
{
    /// <summary>The entry that wrote the field.</summary>
    public ContentHash Entry { get; private init; }

    /// <summary>Returns null if the name or the value has another form.</summary>
    public static HomeField? Read(string name, Literal? value, ContentHash entry, PrivateLog log) =>
        name.Split(' ') is [var kind, var key] && value is Literal.Map map ? new(kind, key, map, log.AuthorOf(entry)) { Entry = entry } : null;

    /// <summary>The field's full name.</summary>
    public string Name => $"{Kind} {Key}";

    /// <summary>The id of the private object that this field describes, or null if the field holds something else, such as a name.</summary>
    public ContentHash? Object => ObjectIn(Kind);

    /// <summary>Returns the id in the first word of a field's name, or null if it has none.</summary>
    public static ContentHash? ObjectIn(string kind) =>
        ContentHash.TryParse(kind.AsSpan(kind.StartsWith(GroupPrefix, StringComparison.Ordinal) ? GroupPrefix.Length : 0), out var id) ? id : null;

    /// <summary>Precedes the id of a group.</summary>
    public const string GroupPrefix = "group:";
}

/// <summary>One of the user's private objects, as it is listed in the home object.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="Name">The object's name on a device that has it, or null if it has none.</param>
/// <param name="From">The invitation by which a device joined the object, or null.</param>
internal sealed record HomeObject(ContentHash Id, string? Name, string? From)
{
    /// <summary>False if only revoked devices have added the object to the user's list of objects. A thief may then have added it.</summary>
    public bool IsTrusted { get; init; } = true;

    /// <summary>For a group, the seal that the user's devices have pinned, or null.</summary>
    public GroupPin? Pin { get; init; }
}
