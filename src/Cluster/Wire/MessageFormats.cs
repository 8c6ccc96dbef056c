using System.Text;

namespace Hhs.Cluster;

/// <summary>Binary formats of messages between cluster nodes, looked up by the message's type or by its Akka manifest.</summary>
/// <remarks>
/// A manifest is a string that names a message's kind and version. A changed format needs a new manifest.
/// Ship the code that reads a new format one release before the code that writes it.
/// Fields are written in the order in which the message's record declares them. Integers are little-endian, or 7-bit encoded within lists.
/// A hash takes 32 bytes, a string has a length prefix, and an embedded message extends to the end.
/// Malformed data always causes an <see cref="InvalidDataException"/>.
/// </remarks>
internal sealed class MessageFormats(params MessageFormat[] formats)
{
    private readonly Dictionary<Type, MessageFormat> _byType = formats.ToDictionary(format => format.Type);
    private readonly Dictionary<string, MessageFormat> _byManifest = formats.ToDictionary(format => format.Manifest, StringComparer.Ordinal);

    public IEnumerable<Type> Types => _byType.Keys;

    public string Manifest(object message) => Of(message).Manifest;

    public byte[] Write(object message)
    {
        using var bytes = new MemoryStream();
        using var to = new BinaryWriter(bytes, Encoding.UTF8);
        Of(message).Write(message, to);
        to.Flush();
        return bytes.ToArray();
    }

    /// <summary>Reads a message, which must use all remaining bytes.</summary>
    /// <exception cref="InvalidDataException">The bytes are malformed, or the manifest is unknown.</exception>
    public object Read(byte[] bytes, string manifest, int start = 0)
    {
        if (!_byManifest.TryGetValue(manifest, out var format)) throw new InvalidDataException($"a message '{Reject.Excerpt(manifest)}' is not known here");
        try
        {
            using var from = new BinaryReader(new MemoryStream(bytes, start, bytes.Length - start), Encoding.UTF8);
            object message = format.Read(from);
            return from.BaseStream.Position == from.BaseStream.Length ? message : throw new InvalidDataException($"{manifest}: bytes are left over");
        }
        catch (Exception e) when (e is EndOfStreamException or FormatException or ArgumentException or IOException)
        {
            throw new InvalidDataException($"{manifest}: {e.Message}", e);
        }
    }

    private MessageFormat Of(object message) =>
        _byType.TryGetValue(message.GetType(), out var format)
            ? format
            : throw new ArgumentException($"{message.GetType()} is not a message between nodes", nameof(message));
}

/// <summary>Format of one message type: its manifest, and the functions that write and read it.</summary>
internal sealed record MessageFormat(Type Type, string Manifest, Action<object, BinaryWriter> Write, Func<BinaryReader, object> Read)
{
    public static MessageFormat Of<T>(string manifest, Action<T, BinaryWriter> write, Func<BinaryReader, T> read) where T : notnull =>
        new(typeof(T), manifest, (message, to) => write((T)message, to), from => read(from));

    /// <summary>Creates the format of a message without fields.</summary>
    public static MessageFormat Of<T>(string manifest, T only) where T : notnull => Of<T>(manifest, (_, _) => { }, _ => only);
}
