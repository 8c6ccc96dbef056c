using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.Serialization;
using System.Text.Json.Serialization;
using Hhs.Replicas;

namespace Hhs.Actors.Attachments;

/// <summary>Reference to an attached file. Store it in a property of an item, and the file syncs to other devices with that item.</summary>
/// <remarks>
/// The JSON form contains the file's encryption key, so anybody who has the JSON can read the file. <see cref="ToString"/> omits the key.
/// Source: docs/protocol/attachments.md#the-reference.
/// </remarks>
[JsonConverter(typeof(AttachmentConverter)), Serializable]
public sealed class Attachment : IEquatable<Attachment>, ISerializable
{
    // All fields of the reference. Unknown fields are kept too, so that those added by later releases are not lost.
    private readonly Literal.Map _map;

    private Attachment(Literal.Map map, ContentHash id, string name, long size, Attachment? preview) =>
        (_map, Id, Name, Size, Preview) = (map, id, name, size, preview);

    private Attachment(SerializationInfo info, StreamingContext context)
    {
        if (!TryRead(TextTuple.Parse<Literal>(TextTuple.Read(info)[0]), out var read)) throw new SerializationException("an attachment was expected");
        (_map, Id, Name, Size, Preview) = (read._map, read.Id, read.Name, read.Size, read.Preview);
    }

    /// <summary>Id of the object that holds the encrypted file.</summary>
    public ContentHash Id { get; }

    /// <summary>The file's name, as its sender gave it. Use <see cref="SafeName"/> in a path or on a terminal.</summary>
    public string Name { get; }

    /// <summary>The file's length in bytes.</summary>
    public long Size { get; }

    /// <summary>The media type as the sender gave it, or null if there is none. Use <see cref="SafeType"/> in an HTTP response.</summary>
    public string? Type => _map.Text("type") is { Length: > 0 and <= TypeLengthMax } type ? type : null;

    /// <summary>A thumbnail of the file, or null if there is none.</summary>
    public Attachment? Preview { get; }

    /// <summary>
    /// The media type if it is JPEG, PNG, GIF, WebP, AVIF, audio or video.
    /// Any other type becomes <c>application/octet-stream</c>, so that a browser runs no script.
    /// </summary>
    public string SafeType => MediaTypes.Safe(Type);

    /// <summary>The file's name without folders, control characters, or other characters that a file system or a terminal would interpret.</summary>
    public string SafeName => SafeNames.Sanitize(Name);

    /// <summary>Reads an attachment reference from a value. Returns false if the value is not a reference.</summary>
    public static bool TryRead(Literal? value, [NotNullWhen(true)] out Attachment? attachment) => (attachment = Read(value, isPreview: false)) is not null;

    /// <summary>
    /// Returns the attachment references in a value, at any depth, including duplicates. A preview follows the attachment that it belongs to.
    /// </summary>
    public static IReadOnlyList<Attachment> FindIn(Literal? value)
    {
        List<Attachment>? found = null;
        Find(value, ref found);
        return found ?? (IReadOnlyList<Attachment>)[];
    }

    /// <summary>
    /// Returns the reference as a value that you can store in a register, set, log or record. The value contains the file's encryption key.
    /// </summary>
    public Literal.Map ToLiteral() => _map;

    /// <inheritdoc/>
    public bool Equals(Attachment? other) => other is not null && _map.Equals(other._map);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as Attachment);

    /// <inheritdoc/>
    public override int GetHashCode() => Id.GetHashCode();

    void ISerializable.GetObjectData(SerializationInfo info, StreamingContext context) => TextTuple.Write(info, _map.ToString());

    /// <summary>Returns whether all fields of the two references are equal.</summary>
    public static bool operator ==(Attachment? left, Attachment? right) => Equals(left, right);

    /// <summary>Returns whether the two references differ in any field.</summary>
    public static bool operator !=(Attachment? left, Attachment? right) => !Equals(left, right);

    /// <summary>Returns the file's name and size, without the encryption key.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{SafeName} ({Size:N0} bytes)");

    internal byte[] Key => Convert.FromBase64String(_map.Text("key")!);

    internal int PieceCount => PieceCodec.CountOf(Size);

    /// <summary>Returns how many bytes of the file are stored if the attachment's log has the given number of entries.</summary>
    internal long BytesStoredIn(long entries) => Math.Clamp((entries - 1) * PieceCodec.Bytes, 0, Size);

    internal static Attachment Create(ContentHash id, ReadOnlySpan<byte> key, string name, long size, string? type, Attachment? preview)
    {
        var map = Literal.Map.Of(("attachment", id.ToString()), ("key", Convert.ToBase64String(key)), ("name", name), ("size", size));
        if (type is not null) map = map.With("type", type);
        if (preview is not null) map = map.With("preview", preview._map.Without("preview"));
        return Read(map, isPreview: false) ?? throw new ArgumentException("the name or the size is not valid for an attachment");
    }

    private static Attachment? Read(Literal? value, bool isPreview)
    {
        if (value is not Literal.Map map || !ContentHash.TryParse(map.Text("attachment"), out var id)) return null;
        if (AttachmentPayloads.DecodedLength(map.Text("key")) != KeyDerivation.KeyBytes) return null;
        if (map.Text("name") is not { Length: > 0 and <= NameLengthMax } name) return null;
        if (map["size"] is not Literal.Number { Value: >= 0 and <= PieceCodec.FileBytesMax and var size } || !double.IsInteger(size)) return null;
        return new(map, id, name, (long)size, isPreview ? null : Read(map["preview"], isPreview: true));
    }

    // Collects the attachment references in a value, recursively.
    // It also searches all fields inside a reference, even unknown ones, because a file whose reference is overlooked would be deleted as unused.
    private static void Find(Literal? value, ref List<Attachment>? found)
    {
        if (TryRead(value, out var attachment)) (found ??= []).Add(attachment);
        switch (value)
        {
            case Literal.Map map: foreach (var (_, inner) in map.Entries) Find(inner, ref found); break;
            case Literal.Array array: foreach (var inner in array.Items) Find(inner, ref found); break;
        }
    }

    internal const int NameLengthMax = 255;
    internal const int TypeLengthMax = 127;
}
