using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The marks of a device's latest edits of a text. They tell whether an edit was written, after a replay has taken its version.</summary>
/// <remarks>A replay keeps the marks in the log. The next generation has none of them, so they are stored beside it.</remarks>
internal sealed class OwnEditMarks(IJournal journal, ServerCollection collection, ReplicatedObject source)
{
    public bool Has(string mark) => NewestFirst().Contains(Stamp.TailOf(mark));

    /// <summary>Returns the setting that passes the marks on to the collection's next generation.</summary>
    public (string Name, byte[]? Value) SettingFor(ContentHash next) =>
        (KeyOf(next), source is ReplicatedText ? Encoding.ASCII.GetBytes(string.Join(' ', NewestFirst())) : null);

    public static (string Name, byte[]? Value) RemovalOf(ContentHash id) => (KeyOf(id), null);

    private IEnumerable<string> NewestFirst()
    {
        var own = Enumerable.Range(0, source.Scope.Log.Count).Reverse().Where(entry => collection.RoleOf(source, entry) != KeyRole.Foreign);
        var inLog = own.Select(entry => source.Scope.StampOf(entry)?.Mark).OfType<string>().Select(Stamp.TailOf);
        string[] earlier = journal.TryGetSetting(KeyOf(source.Id), out var stored) ? Encoding.ASCII.GetString(stored.Span).Split(' ') : [];
        return inLog.Concat(earlier).Distinct().Take(Capacity);
    }

    private static string KeyOf(ContentHash id) => LoginDeviceKeys.EditMarks + id;

    private const int Capacity = 256;
}
