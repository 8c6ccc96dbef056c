using System.Security.Cryptography;
using System.Text;

namespace Hhs.Hosting;

/// <summary>The content of one address of a group's app.</summary>
/// <param name="Hash">The content's SHA-256 in Base64. Length and time would not identify it, because reproducible builds give all files the same time.</param>
/// <param name="Open">Opens the content for reading.</param>
/// <param name="Compression">The content's <c>Content-Encoding</c>, or null for none.</param>
internal sealed record GroupAppFile(string Hash, Func<Stream> Open, string? Compression = null)
{
    public static GroupAppFile Of(string text) => Of(() => new MemoryStream(Encoding.UTF8.GetBytes(text)));

    public static GroupAppFile Of(Func<Stream> open)
    {
        using var content = open();
        return new(Convert.ToBase64String(SHA256.HashData(content)), open);
    }

    /// <summary>A file of this folder, which the assembly contains.</summary>
    public static GroupAppFile Embedded(string name) => Of(() => typeof(GroupAppFile).Assembly.GetManifestResourceStream(name)!);

    public string ReadText()
    {
        using var reader = new StreamReader(Open());
        return reader.ReadToEnd();
    }

    /// <summary>Returns the first bytes, or all if there are fewer.</summary>
    public ReadOnlySpan<byte> ReadStart(int count)
    {
        using var content = Open();
        byte[] start = new byte[count];
        return start.AsSpan(0, content.ReadAtLeast(start, count, throwOnEndOfStream: false));
    }
}
