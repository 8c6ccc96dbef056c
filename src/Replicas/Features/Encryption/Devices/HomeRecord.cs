using Hhs.Actors.Objects;
using Hhs.Model.Identity;
using Hhs.Model.Json;

namespace Hhs.Actors.Node;

/// <summary>Contents of a person's home at one moment: its fields, and the devices that its log names.</summary>
/// <remarks>A field's name is two words: a kind and a key, or an object and a device. Source: docs/protocol/private.md#home.</remarks>
/// <param name="Fields">All fields, in the order of their names.</param>
/// <param name="Devices">The person's devices.</param>
internal sealed record HomeRecord(IReadOnlyList<HomeField> Fields, HomeDevices Devices)
{
    /// <summary>That of a device without a home.</summary>
    public static readonly HomeRecord Empty = new([], new());

    /// <summary>The names that the person has given to people and devices.</summary>
    public HomeNames Names => new(this);

    /// <summary>Reads a home that is here. It has no fields as long as this device lacks its key.</summary>
    public static async Task<HomeRecord> ReadAsync(ObjectHandle home)
    {
        // The fields first: the log that is read after them has all their entries.
        var fields = await FieldsAsync(home).ConfigureAwait(false);
        var log = await PrivateLog.ReadAsync(home).ConfigureAwait(false);
        var read = new List<HomeField>();
        foreach (var field in fields)
        {
            if (field.Name.Split(' ') is not [var kind, var key] || field.Value is not Literal.Map value) continue;
            read.Add(new(kind, key, value, log.AuthorOf(field.Shown.Entry)));
        }
        return new(read, new(log));
    }

    /// <summary>The fields of a kind, such as <c>person</c>.</summary>
    public IEnumerable<HomeField> Of(string kind) => Fields.Where(field => field.Kind == kind);

    /// <summary>The value of a field; null if there is none.</summary>
    public Literal.Map? ValueOf(string kind, string key) => Fields.FirstOrDefault(field => field.Kind == kind && field.Key == key)?.Value;

    /// <summary>Whether a field was written by a device that was not removed since.</summary>
    public bool IsTrusted(HomeField field) => !Devices.IsRemoved(field.Device);

    /// <summary>The copy that an object goes on as since a change of the recovery phrase; null if it has not moved.</summary>
    public HomeMove? MoveOf(ContentHash id) => ValueOf(HomeMove.Kind, id.ToString()) is { } value ? HomeMove.Read(value) : null;

    /// <summary>The objects that it names, in the order of their ids.</summary>
    public IReadOnlyList<HomeObject> Objects =>
    [
        .. Fields.Where(one => one.Object is not null).GroupBy(one => one.Kind).OrderBy(of => of.Key, StringComparer.Ordinal)
            .Select(of => ObjectOf([.. of.OrderByDescending(IsTrusted)])),
    ];

    private HomeObject ObjectOf(HomeField[] fields)
    {
        return new(fields[0].Object!.Value, Text("name"), Text("from")) { IsTrusted = IsTrusted(fields[0]) };

        string? Text(string what) => fields.Select(field => field.Value.Text(what)).FirstOrDefault(text => text is not null);
    }

    private static async Task<IReadOnlyList<RecordField>> FieldsAsync(ObjectHandle home)
    {
        try
        {
            return await new RecordHandle(home).FieldsAsync(null, CancellationToken.None).ConfigureAwait(false);
        }
        catch (HhsException refused) when (refused.Why == LocalObject.NotForUs)
        {
            return [];
        }
    }
}

/// <summary>A field of home.</summary>
/// <param name="Kind">First word of its name.</param>
/// <param name="Key">Second word of its name.</param>
/// <param name="Value">Its value.</param>
/// <param name="Device">The device that wrote it, as the log proves.</param>
internal sealed record HomeField(string Kind, string Key, Literal.Map Value, KeyId Device)
{
    /// <summary>Its whole name.</summary>
    public string Name => $"{Kind} {Key}";

    /// <summary>The object that it names; null for fields of other kinds.</summary>
    public ContentHash? Object => ContentHash.TryParse(Kind, out var id) ? id : null;
}

/// <summary>A private object, as home names it.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Name">Its name on a device that has it; null if it has none.</param>
/// <param name="From">The invitation by which one has joined it; null for none.</param>
internal sealed record HomeObject(ContentHash Id, string? Name, string? From)
{
    /// <summary>False if only removed devices have named it: a thief can have added it.</summary>
    public bool IsTrusted { get; init; } = true;
}
