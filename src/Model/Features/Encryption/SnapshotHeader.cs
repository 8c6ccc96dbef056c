using System.Runtime.InteropServices;

namespace Hhs.Model;

/// <summary>Names the inputs from which a snapshot of <see cref="DecryptedContents"/> was computed: entries, keys and data types.</summary>
/// <remarks>More entries and more keys leave a snapshot valid, because they take the usual path afterwards.</remarks>
internal static class SnapshotHeader
{
    public static void Write(SnapshotWriter writer, PrivateObject obj, Keyring keys)
    {
        var log = obj.Scope.Log;
        writer.WriteInt(log.Count);
        writer.WriteHash(DigestOf(log, log.Count));
        writer.WriteString(NamesOf(obj.Scope.Types));
        writer.WriteInt(keys.Count);
        foreach (var epoch in keys.Epochs) writer.WriteHash(epoch);
    }

    /// <summary>Reads the header, and returns true if this device still has all those inputs.</summary>
    public static bool Matches(SnapshotReader reader, PrivateObject obj, Keyring keys)
    {
        var log = obj.Scope.Log;
        int entries = reader.ReadInt();
        if (entries < 0 || entries > log.Count) return false;
        if (reader.ReadHash() != DigestOf(log, entries)) return false;
        if (reader.ReadString() != NamesOf(obj.Scope.Types)) return false;
        keys.CatchUp();
        for (int epochs = reader.ReadInt(); epochs > 0; epochs--)
        {
            if (keys.SeedOf(reader.ReadHash()) is null) return false;
        }
        return true;
    }

    // The order of arrival counts, because a snapshot refers to entries by their numbers.
    private static ContentHash DigestOf(DagLog log, int entries) => ContentHash.Of(MemoryMarshal.AsBytes(log.Hashes[..entries]));

    private static string NamesOf(TypeRegistry types) => string.Join('\n', types.All.Select(NameOf));

    // An app's own type decides which operations are valid, and can change while this library stays the same.
    private static string NameOf(IReplicatedType type)
    {
        var code = type.GetType();
        return code.Assembly == typeof(SnapshotHeader).Assembly ? type.TypeId : $"{type.TypeId} {code.Module.ModuleVersionId}";
    }
}
