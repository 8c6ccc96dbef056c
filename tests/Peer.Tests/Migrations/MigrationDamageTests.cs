using Hhs.Actors.Journal;
using Hhs.Model;
using Hhs.Replicas;
using Hhs.Sqlite;
using Hhs.Tests.Contracts;

namespace Hhs.Peer.Tests.Compatibility;

/// <summary>Migrations of damaged folders.</summary>
public sealed class MigrationDamageTests : OldFolders
{
    [Fact]
    public void A_torn_last_write_is_reported_and_all_other_data_is_migrated()
    {
        var files = WriteOld("ann", old => old.Append(Notes, SampleLog.Entry("torn")));
        File.WriteAllBytes(files.Marker, File.ReadAllBytes(files.Marker)[..^3]);
        AssertMigrates(files, ReadOld(WriteOld("whole")));
        AssertWarned("was discarded");
    }

    [Fact]
    public void Lost_entries_count_as_missing_until_they_arrive_and_the_damaged_file_is_kept()
    {
        var lost = SampleLog.Chain(2, "unlucky", SampleLog.Chain(300)[^1].Entry);
        var files = WriteOld("ann", old => lost.ForEach(entry => old.Append(Notes, entry)));
        byte[] damaged = Damage(files.Marker, bytes => bytes.AsSpan().IndexOf("unlucky 0"u8));
        string[] expected = ReadOld(files);
        Migrate(files);
        Assert.Equal(expected, ReadNew(files));
        Assert.Equal(damaged, File.ReadAllBytes(files.DamagedCopy));

        using var store = SqliteJournal.Open(files.Database);
        Assert.Equal(2, store.QuarantinedOf(Notes));
        store.Append(Notes, [.. lost]);
        Assert.Empty(store.Quarantine);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Store_migration_warns_of_a_lost_device_key_and_keeps_a_copy_of_the_damaged_store()
    {
        var files = WriteOld("ann");
        Damage(files.Marker, bytes => bytes.AsSpan().IndexOf("identity"u8));
        await using (var app = Start("ann")) await app.OpenAsync(Cancel);
        AssertWarned("key is lost");
        Assert.True(File.Exists(files.DamagedCopy));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_attachment_is_migrated_up_to_its_first_damaged_or_missing_piece_and_can_be_completed_later(bool isMissing)
    {
        var (files, photo) = (WriteOld("ann"), Photo(1, pieces: 3));
        if (isMissing) File.Delete(files.OldPieces);
        else Damage(files.OldPieces, _ => PieceCodec.EncryptedBytes + 5);
        Migrate(files);
        AssertWarned("is damaged");
        Assert.False(File.Exists(files.DamagedCopy));

        using var store = SqliteJournal.Open(files.Database);
        Assert.Equal(isMissing ? 1 : 2, store.Names(photo[0].Entry).Length);
        store.Append(photo[0].Entry, photo);
        Assert.Equal(4, store.Names(photo[0].Entry).Length);
        Assert.Empty(store.Quarantine);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_store_whose_header_is_destroyed_is_refused_and_stays_unchanged(bool isZeroed)
    {
        var files = WriteOld("ann");
        using (var file = File.OpenWrite(files.Marker)) file.Write(isZeroed ? new byte[512] : "Some other program wrote this text."u8);
        string[] before = HashesOf(files);
        Assert.Contains("was not changed", Assert.Throws<JournalException>(() => Migrate(files)).Message, StringComparison.Ordinal);
        Assert.Equal(before, HashesOf(files));
    }

    [Fact]
    public void A_damaged_marker_file_of_a_migrated_folder_is_rewritten()
    {
        var files = WriteOld("ann");
        string[] expected = ReadOld(files);
        Migrate(files);
        Damage(files.Marker, _ => 3);
        AssertMigrates(files, expected);
    }

    private void AssertWarned(string text) => Assert.Contains(Warnings, warning => warning.Contains(text, StringComparison.Ordinal));

    private static byte[] Damage(string path, Func<byte[], int> where)
    {
        byte[] bytes = File.ReadAllBytes(path);
        bytes[where(bytes)] ^= 1;
        File.WriteAllBytes(path, bytes);
        return bytes;
    }
}
