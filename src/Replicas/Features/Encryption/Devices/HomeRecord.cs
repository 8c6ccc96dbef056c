using Hhs.Actors.Objects;
using Hhs.Model.Identity;
using Hhs.Model.Json;

namespace Hhs.Actors.Node;

/// <summary>Snapshot of a user's home object, the private record that lists the user's objects, devices and names.</summary>
/// <remarks>A field's name has two words: a kind and a key, or an object id and a device. Source: docs/protocol/private.md#home.</remarks>
/// <param name="Fields">All fields, sorted by name.</param>
/// <param name="Devices">The user's devices, according to the object's log.</param>
internal sealed record HomeRecord(IReadOnlyList<HomeField> Fields, HomeDevices Devices)
{
    /// <summary>The contents to use if the device has no home object.</summary>
    public static readonly HomeRecord Empty = new([], new());

    /// <summary>The names that the user has given to people and devices.</summary>
    public HomeNames Names => new(this);

    /// <summary>Reads a locally stored home object. The result has no fields while this device lacks the object's key.</summary>
    public static async Task<HomeRecord> ReadAsync(ObjectHandle home)
    {
        // Read the fields before the log, so that the log contains the entry of every field.
        var fields = await FieldsAsync(home).ConfigureAwait(false);
        var log = await PrivateLog.ReadAsync(home).ConfigureAwait(false);
        var read = new List<HomeField>();
        foreach (var field in fields)
        {
            if (field.Name.Split(' ') is not [var kind, var key] || field.Value is not Literal.Map value) continue;
            read.Add(new(kind, key, value, log.AuthorOf(field.Winner.Entry)));
        }
        return new(read, new(log));
    }

    /// <summary>Returns the fields of one kind, such as <c>person</c>.</summary>
    public IEnumerable<HomeField> Of(string kind) => Fields.Where(field => field.Kind == kind);

    /// <summary>Returns the value of a field, or null if the field does not exist.</summary>
    public Literal.Map? ValueOf(string kind, string key) => Fields.FirstOrDefault(field => field.Kind == kind && field.Key == key)?.Value;

    /// <summary>Returns whether the device that wrote a field has not been revoked.</summary>
    public bool IsTrusted(HomeField field) => !Devices.IsRemoved(field.Device);

    /// <summary>Returns an object's move to a copy after a change of the recovery phrase, or null if the object has not moved.</summary>
    public HomeMove? MoveOf(ContentHash id) => ValueOf(HomeMove.Kind, id.ToString()) is { } value ? HomeMove.Read(value) : null;

    /// <summary>The private objects that the home object lists, sorted by id.</summary>
    public IReadOnlyList<HomeObject> Objects =>
    [
        .. Fields.Where(one => one.Object is not null).GroupBy(one => one.Kind).OrderBy(of => of.Key, StringComparer.Ordinal)
            .Select(of => ObjectOf([.. of.OrderByDescending(IsTrusted)])),
    ];

    private HomeObject ObjectOf(HomeField[] fields)
    {
        return new(fields[0].Object!.Value, Text("name"), Text("from")) { IsTrusted = IsTrusted(fields[0]) };

        string? Text(string property) => fields.Select(field => field.Value.Text(property)).FirstOrDefault(text => text is not null);
    }

    private static async Task<IReadOnlyList<RecordField>> FieldsAsync(ObjectHandle home)
    {
        try
        {
            return await new RecordHandle(home).FieldsAsync(null, CancellationToken.None).ConfigureAwait(false);
        }
        catch (HhsException refused) when (refused.Why == LocalObject.NoReadAccess)
        {
            return [];
        }
    }
}

/// <summary>Field of the user's home object.</summary>
/// <param name="Kind">The first word of the field's name.</param>
/// <param name="Key">The second word of the field's name.</param>
/// <param name="Value">The field's value.</param>
/// <param name="Device">The device that wrote the field, as its signature in the log proves.</param>
internal sealed record HomeField(string Kind, string Key, Literal.Map Value, KeyId Device)
{
    /// <summary>The field's full name.</summary>
    public string Name => $"{Kind} {Key}";

    /// <summary>The object that this field lists, or null for other kinds of field.</summary>
    public ContentHash? Object => ContentHash.TryParse(Kind, out var id) ? id : null;
}

/// <summary>Private object, as the user's home object lists it.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="Name">The object's name on a device that has it, or null if it has none.</param>
/// <param name="From">The invitation by which a device joined the object, or null.</param>
internal sealed record HomeObject(ContentHash Id, string? Name, string? From)
{
    /// <summary>False if only revoked devices have listed the object, in which case a thief may have added it.</summary>
    public bool IsTrusted { get; init; } = true;
}
