using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Replicas;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Peer.Tests.Snapshots;

public sealed class SnapshotCipherTests
{
    private static readonly MemberSecret Own = new(SecretKey.Generate(SystemRandom.Instance)), Other = new(SecretKey.Generate(SystemRandom.Instance));
    private static readonly SnapshotCipher Cipher = new(ObjectId(1), [Own]);
    private static readonly byte[] Plain = [.. "Does anybody mend bicycles?"u8];

    [Fact]
    public void A_snapshot_opens_only_for_its_object_build_and_member_keys()
    {
        byte[] snapshot = Cipher.Encrypt(Plain);
        Assert.Equal(Plain, new SnapshotCipher(ObjectId(1), [Own]).Decrypt(snapshot));
        SnapshotCipher[] foreign =
            [new(ObjectId(2), [Own]), new(ObjectId(1), [Other]), new(ObjectId(1), [Own, Other]), new(ObjectId(1), [Own]) { Build = Guid.Empty }];
        Assert.All(foreign, cipher => Assert.Null(cipher.Decrypt(snapshot)));
    }

    [Fact]
    public void Each_save_has_a_new_key() =>
        Assert.NotEqual(Cipher.Encrypt(Plain)[SnapshotCipher.SaltBytes..], Cipher.Encrypt(Plain)[SnapshotCipher.SaltBytes..]);

    [Fact]
    public void A_snapshot_that_is_cut_off_or_changed_at_any_byte_is_discarded()
    {
        byte[] snapshot = Cipher.Encrypt(Plain);
        for (int at = 0; at < snapshot.Length; at++)
        {
            Assert.Null(Cipher.Decrypt(snapshot[..at]));
            Assert.Null(Cipher.Decrypt([.. snapshot[..at], (byte)(snapshot[at] ^ 1), .. snapshot[(at + 1)..]]));
        }
    }
}
