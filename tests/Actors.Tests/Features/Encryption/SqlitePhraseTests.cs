using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests.Journal;
using Hhs.Model.Identity;
using Hhs.Replicas;
using Hhs.Sqlite;
using Microsoft.Data.Sqlite;

namespace Hhs.Actors.Tests.Private;

public sealed class SqlitePhraseTests : PhraseContract
{
    private readonly ScratchStore _scratch = new();
    private readonly SecretKey _person = SecretKey.Generate(SystemRandom.Instance);

    private string Folder => Path.GetDirectoryName(_scratch.Path)!;

    private string Key => _scratch.Beside("recovery.key");

    protected override IJournal Open() => _scratch.Open();

    protected override IEnumerable<byte[]> Files() => PhraseTraces.FilesIn(Folder);

    public override void Dispose()
    {
        base.Dispose();
        _scratch.Dispose();
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_starting_node_removes_the_traces_of_a_recovery_phrase_that_an_older_release_stored(bool isOpenedByTheHost)
    {
        var traces = Released(isForgotten: false);
        var settings = new HhsSettings { DataDirectory = Folder, Identity = Identity, Store = isOpenedByTheHost ? Open() : null };
        await using var node = await HhsNode.StartAsync(settings);
        Assert.Empty(traces.In(Files()));
        Assert.Equal(string.Join(' ', RecoveryPhraseWords.Write(_person)), await node.Devices.WordsAsync(TestContext.Current.CancellationToken));
        if (!OperatingSystem.IsWindows()) Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Key));

        using (var blocks = new FileStream(Key, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete))
        {
            await node.Devices.ForgetWordsAsync(TestContext.Current.CancellationToken);
            byte[] left = new byte[32];
            blocks.ReadExactly(left);
            Assert.Equal(new byte[32], left);
        }
        Assert.False(File.Exists(Key));   // Windows may list a deleted file until its last handle is closed.
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Erasing_a_recovery_phrase_that_a_reader_blocks_is_reported_and_finished_at_the_next_opening()
    {
        var traces = Released(isForgotten: true);
        using (var journal = Open())
        using (var reader = new SqliteConnection($"Data Source={_scratch.Path};Pooling=False"))
        {
            journal.PutSetting("in the log", new byte[] { 1 });
            reader.Open();
            using var reading = new SqliteCommand("BEGIN; SELECT COUNT(*) FROM setting", reader);
            reading.ExecuteNonQuery();
            var told = new List<string>();
            new UserSetting(journal).Recover(told.Add);
            Assert.Contains("may still be readable", Assert.Single(told), StringComparison.Ordinal);
            Assert.True(new DeviceUser(journal, Identity).IsErasePending);
        }
        using var again = JournalStore.Open(new(), Folder);
        Assert.False(new DeviceUser(again, Identity).IsErasePending);
        Assert.Empty(traces.In(Files()));
    }

    [Fact]
    public void A_backup_contains_no_recovery_phrase_even_if_an_older_release_wrote_the_store()
    {
        var traces = Released(isForgotten: false);
        var report = SqliteBackup.Write(_scratch.Path, _scratch.Beside("copy.db"), TestContext.Current.CancellationToken);
        Assert.Equal((true, false), (report.IsPhraseUnwritten, report.HasWholePhrase));
        Assert.Empty(traces.In(File.ReadAllBytes(_scratch.Beside("copy.db"))));
        using var copy = SqliteJournal.Open(_scratch.Beside("copy.db"));
        Assert.Equal(PhraseLocation.KeyMissing, new DeviceUser(copy, Identity).Phrase);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(31)]
    [InlineData(32)]
    [InlineData(10_000)]
    public void A_damaged_key_file_loses_only_the_recovery_phrase(int length)
    {
        using var journal = Open();
        var own = new DeviceUser(journal, Identity);
        var card = own.GetOrCreate().Card;
        var person = own.Secret!;
        byte[] key = File.ReadAllBytes(Key);
        key[0] ^= 1;
        Array.Resize(ref key, length);
        File.WriteAllBytes(Key, key);
        Assert.Equal((PhraseLocation.KeyMissing, null), (own.Phrase, own.Secret));
        Assert.Equal(card.Map, own.GetOrCreate().Card.Map);
        Assert.NotNull(own.Home);

        own.SwitchTo(person);   // it was on paper
        Assert.Equal((PhraseLocation.OnPaper, false, false), (own.Phrase, own.IsErasePending, File.Exists(Key)));
    }

    [Fact]
    public void A_new_device_identity_gets_its_own_user_and_the_old_identity_keeps_its_user()
    {
        using var journal = Open();
        var next = SecretKey.Generate(SystemRandom.Instance);
        DeviceUser old = new(journal, Identity), fresh = new(journal, next);
        var (card, home) = (old.GetOrCreate().Card, old.Home![0].Hash);
        old.ErasePhrase();

        Assert.Equal((null, PhraseLocation.None), (fresh.Known, fresh.Phrase));
        Assert.Equal(next.PublicKey, fresh.GetOrCreate().Card.Device);
        Assert.Equal(fresh.Known!.Value.Card.Person, fresh.Secret!.PublicKey);
        Assert.NotEqual(home, fresh.Home![0].Hash);

        Assert.Equal(card.Map, old.GetOrCreate().Card.Map);
        Assert.Equal(home, old.Home![0].Hash);
        Assert.Equal(home, PrivateObjects.HomeIn(journal));
    }

    private PhraseTraces Released(bool isForgotten)
    {
        var traces = new PhraseTraces(_person, Identity);
        using var journal = Open();
        traces.WriteAsReleased(journal, isForgotten);
        return traces;
    }
}
