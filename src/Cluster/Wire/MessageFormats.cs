using System.Text;
using Hhs.Model;

namespace Hhs.Cluster.Wire;

/// <summary>Binary formats of messages between nodes, by manifest.</summary>
/// <remarks>
/// A manifest names kind and version; a change of a format is a new manifest, read one release before it is written.
/// Shape: fields in the order of the records, integers little-endian, those of lists seven bits a byte, hashes as 32 bytes, texts with a length
/// in front, a message's bytes up to the end. Errors: <see cref="InvalidDataException"/> for what does not read; it is not guessed at.
/// </remarks>
internal sealed class MessageFormats(params MessageFormat[] formats)
{
    private readonly Dictionary<Type, MessageFormat> _byType = formats.ToDictionary(format => format.Type);
    private readonly Dictionary<string, MessageFormat> _byManifest = formats.ToDictionary(format => format.Manifest, StringComparer.Ordinal);

    public string Manifest(object message) => Of(message).Manifest;

    public byte[] Write(object message)
    {
        using var bytes = new MemoryStream();
        using var to = new BinaryWriter(bytes, Encoding.UTF8);
        Of(message).Write(message, to);
        to.Flush();
        return bytes.ToArray();
    }

    /// <summary>Reads a message, which ends where the bytes do.</summary>
    /// <exception cref="InvalidDataException">It is none, or of a version that is not known here.</exception>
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
            : throw new ArgumentException($"{message.GetType()} is not said between nodes", nameof(message));
}

/// <summary>Format of one message: its name, and how it is written and read.</summary>
internal sealed record MessageFormat(Type Type, string Manifest, Action<object, BinaryWriter> Write, Func<BinaryReader, object> Read)
{
    public static MessageFormat Of<T>(string manifest, Action<T, BinaryWriter> write, Func<BinaryReader, T> read) where T : notnull =>
        new(typeof(T), manifest, (message, to) => write((T)message, to), from => read(from));

    /// <summary>The format of a message that says nothing but its name.</summary>
    public static MessageFormat Of<T>(string manifest, T only) where T : notnull => Of<T>(manifest, (_, _) => { }, _ => only);
}
