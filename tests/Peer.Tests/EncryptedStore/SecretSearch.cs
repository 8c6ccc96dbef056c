using System.Text;

namespace Hhs.Peer.Tests.EncryptedStore;

/// <summary>Searches files for secrets: as they are, in hexadecimal digits and in Base64, and each of these texts also in UTF-16.</summary>
internal sealed class SecretSearch
{
    private readonly List<(string Name, byte[] Bytes)> _needles = [];

    public void Add(string name, string text)
    {
        Add(name, Encoding.UTF8.GetBytes(text));
        _needles.Add((name, Encoding.Unicode.GetBytes(text)));
    }

    public void Add(string name, byte[] secret)
    {
        _needles.Add((name, secret));
        // Inside a longer Base64 text, the secret can begin at any of three positions of a group.
        var base64 = Enumerable.Range(0, 3).Select(skipped => Convert.ToBase64String(secret, skipped, (secret.Length - skipped) / 3 * 3));
        foreach (string text in base64.Append(Convert.ToHexString(secret)).Append(Convert.ToHexStringLower(secret)))
        {
            _needles.Add((name, Encoding.UTF8.GetBytes(text)));
            _needles.Add((name, Encoding.Unicode.GetBytes(text)));
        }
    }

    /// <summary>Returns a line such as "text in device.db" for each secret that a file in one of the folders has.</summary>
    public SortedSet<string> FindIn(params string[] folders)
    {
        var found = new SortedSet<string>(StringComparer.Ordinal);
        foreach (string file in folders.SelectMany(folder => Directory.GetFiles(folder, "*", SearchOption.AllDirectories)))
        {
            byte[] bytes = File.ReadAllBytes(file);
            found.UnionWith(_needles.Where(needle => bytes.AsSpan().IndexOf(needle.Bytes) >= 0).Select(needle => $"{needle.Name} in {Path.GetFileName(file)}"));
        }
        return found;
    }
}
