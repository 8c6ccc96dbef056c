using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;
using Hhs.Model.Json;
using Hhs.Model.Types.Attachments;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Attachments;

/// <summary>Reference to a file, to be kept as a property of an item. The file follows the item to other devices.</summary>
/// <remarks>
/// Its JSON has the file's key, so everybody who gets that can read the file. <see cref="ToString"/> leaves the key out.
/// Source: docs/protocol/attachments.md#the-reference.
/// </remarks>
[JsonConverter(typeof(AttachmentConverter))]
public sealed class Attachment : IEquatable<Attachment>
{
    private readonly Literal.Map _map;   // with the fields of later releases

    private Attachment(Literal.Map map, ContentHash id, string name, long size, Attachment? preview) =>
        (_map, Id, Name, Size, Preview) = (map, id, name, size, preview);

    /// <summary>Id of the object that holds the encrypted file.</summary>
    public ContentHash Id { get; }

    /// <summary>The file's name, as its sender gave it. For a path or a terminal take <see cref="SafeName"/>.</summary>
    public string Name { get; }

    /// <summary>The file's length in bytes.</summary>
    public long Size { get; }

    /// <summary>The media type, as its sender gave it; null for none. For a web server's answer take <see cref="SafeType"/>.</summary>
    public string? Type => _map.Text("type") is { Length: > 0 and <= TypeUnitsMax } type ? type : null;

    /// <summary>A smaller picture of the file; null for none.</summary>
    public Attachment? Preview { get; }

    /// <summary>The type of a JPEG, PNG, GIF, WebP, AVIF, sound or video; else <c>application/octet-stream</c>, so that a browser runs no script.</summary>
    public string SafeType => MediaTypes.Safe(Type);

    /// <summary>The name without folders, control characters and whatever else a file system or a terminal would act on.</summary>
    public string SafeName => SafeNames.Of(Name);

    /// <summary>Reads a reference; false for any other value.</summary>
    public static bool TryRead(Literal? value, [NotNullWhen(true)] out Attachment? attachment) => (attachment = Read(value, isPreview: false)) is not null;

    /// <summary>The references in a value, at any depth. A preview comes after its picture. One that is there twice comes twice.</summary>
    public static IReadOnlyList<Attachment> FindIn(Literal? value)
    {
        List<Attachment>? found = null;
        Find(value, ref found);
        return found ?? (IReadOnlyList<Attachment>)[];
    }

    /// <summary>The reference as a value for registers, sets, logs and records. It has the key.</summary>
    public Literal.Map ToLiteral() => _map;

    /// <inheritdoc/>
    public bool Equals(Attachment? other) => other is not null && _map.Equals(other._map);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as Attachment);

    /// <inheritdoc/>
    public override int GetHashCode() => Id.GetHashCode();

    /// <summary>Equality of all fields.</summary>
    public static bool operator ==(Attachment? left, Attachment? right) => Equals(left, right);

    /// <summary>Inequality of any field.</summary>
    public static bool operator !=(Attachment? left, Attachment? right) => !Equals(left, right);

    /// <summary>Name and size, without the key.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{SafeName} ({Size:N0} bytes)");

    internal byte[] Key => Convert.FromBase64String(_map.Text("key")!);

    internal int PieceCount => Pieces.CountOf(Size);

    /// <summary>Bytes of the file that a log of so many entries holds.</summary>
    internal long BytesIn(long entries) => Math.Clamp((entries - 1) * Pieces.Bytes, 0, Size);

    internal static Attachment Of(ContentHash id, ReadOnlySpan<byte> key, string name, long size, string? type, Attachment? preview)
    {
        var map = Literal.Map.Of(("attachment", id.ToString()), ("key", Convert.ToBase64String(key)), ("name", name), ("size", size));
        if (type is not null) map = map.With("type", type);
        if (preview is not null) map = map.With("preview", preview._map.Without("preview"));
        return Read(map, isPreview: false) ?? throw new ArgumentException("the name or the size is not that of an attachment");
    }

    private static Attachment? Read(Literal? value, bool isPreview)
    {
        if (value is not Literal.Map map || !ContentHash.TryParse(map.Text("attachment"), out var id)) return null;
        if (AttachmentPayloads.BytesIn(map.Text("key")) != Derivation.KeyBytes) return null;
        if (map.Text("name") is not { Length: > 0 and <= NameUnitsMax } name) return null;
        if (map["size"] is not Literal.Number { Value: >= 0 and <= Pieces.FileBytesMax and var size } || !double.IsInteger(size)) return null;
        return new(map, id, name, (long)size, isPreview ? null : Read(map["preview"], isPreview: true));
    }

    // Also inside a reference, in fields that are not known here: a reference that is overlooked loses its file.
    private static void Find(Literal? value, ref List<Attachment>? found)
    {
        if (TryRead(value, out var attachment)) (found ??= []).Add(attachment);
        switch (value)
        {
            case Literal.Map map: foreach (var (_, inner) in map.Entries) Find(inner, ref found); break;
            case Literal.Array array: foreach (var inner in array.Items) Find(inner, ref found); break;
        }
    }

    internal const int NameUnitsMax = 255;
    internal const int TypeUnitsMax = 127;
}
