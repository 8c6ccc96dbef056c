using System.Text;
using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The stored list of the names that the server wants this device to hold for one family.</summary>
internal sealed class KeptFamily(string family, IJournal journal)
{
    public string Name => family;

    /// <summary>The whole names in the server's latest list.</summary>
    public HashSet<string> Listed { get; private set; } = [];

    /// <summary>The names that have left the list, and are not closed yet.</summary>
    public HashSet<string> Leaving { get; } = [];

    public static IEnumerable<KeptFamily> ReadAll(IJournal journal)
    {
        foreach (var (key, value) in journal.Settings(Prefix))
        {
            var stored = new KeptFamily(key[Prefix.Length..], journal);
            foreach (string line in Encoding.UTF8.GetString(value.Span).Split('\n', StringSplitOptions.RemoveEmptyEntries))
                (line[0] == ListedMark ? stored.Listed : stored.Leaving).Add(line[1..]);
            yield return stored;
        }
    }

    public void Replace(IEnumerable<string> names)
    {
        Leaving.UnionWith(Listed);
        Listed = [.. names];
        Leaving.ExceptWith(Listed);
    }

    /// <summary>Stores the names. A full store is ignored, because the server repeats its list on the next connection.</summary>
    public void Save()
    {
        var lines = Listed.Select(name => ListedMark + name).Concat(Leaving.Select(name => LeavingMark + name)).Order(StringComparer.Ordinal);
        OpenObjects.TryStore(() => journal.PutSetting(Prefix + family, Encoding.UTF8.GetBytes(string.Join('\n', lines) + '\n')));
    }

    private const string Prefix = LoginDeviceKeys.Kept;
    private const char ListedMark = '+', LeavingMark = '-';
}
