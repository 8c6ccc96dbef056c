using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests;

/// <summary>Makes entries in the name of a key whose secret the forger lacks. The laws know them by the zeros in their signature.</summary>
internal static class Forgery
{
    public static GroupEntry Of(ContentHash group, EntryBody body, KeyId victim)
    {
        byte[] bytes = GroupEntry.Sign(group, body, TestPerson.SecretOf(victim).Signing).Bytes.ToArray();
        bytes.AsSpan(^SignatureCheck.Bytes..^(SignatureCheck.Bytes - MarkBytes)).Clear();
        return GroupEntry.ReadStored(group, bytes);
    }

    public static bool IsForged(GroupEntry entry) => !entry.Bytes.Span[^SignatureCheck.Bytes..][..MarkBytes].ContainsAnyExcept((byte)0);

    private const int MarkBytes = 8;
}
