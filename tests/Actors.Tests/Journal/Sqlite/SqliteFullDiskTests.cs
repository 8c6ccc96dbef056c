using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Journal;
using Hhs.Replicas;
using Hhs.Sqlite;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Journal;

/// <summary>A store on a disk that has no free byte. Needs the right to mount a small one.</summary>
public sealed class SqliteFullDiskTests : IDisposable
{
    private readonly string _disk = Directory.CreateTempSubdirectory("hhs-full-").FullName;
    private bool _mounted;

    public void Dispose()
    {
        if (_mounted) Run("umount", _disk);
        Directory.Delete(_disk, recursive: true);
    }

    [Fact]
    public void Opening_a_store_on_a_full_disk_fails_with_advice_to_free_space()
    {
        _mounted = OperatingSystem.IsLinux() && Run("mount", "-t", "tmpfs", "-o", "size=2m", "tmpfs", _disk);
        Assert.SkipUnless(_mounted, "no right to mount a disk");
        string store = Path.Combine(_disk, "store.db");
        SqliteJournal.Open(store).Dispose();
        Assert.Throws<IOException>(Fill);

        var full = Assert.Throws<JournalException>(() => SqliteJournal.Open(store));

        Assert.Equal(JournalFault.Full, full.Fault);
        Assert.Contains($"Free some space on the disk {_disk}", full.Message, StringComparison.Ordinal);
        File.Delete(Path.Combine(_disk, "filler"));
        SqliteJournal.Open(store).Dispose();
    }

    [Fact]
    public void A_store_counts_as_recovered_only_when_the_disk_has_room_and_not_when_a_probe_fits_into_the_log()
    {
        _mounted = OperatingSystem.IsLinux() && Run("mount", "-t", "tmpfs", "-o", "size=4m", "tmpfs", _disk);
        Assert.SkipUnless(_mounted, "no right to mount a disk");
        using var journal = SqliteJournal.Open(Path.Combine(_disk, "store.db"));
        using var system = ActorSystem.Create("full", ConfigurationFactory.ParseString("akka.loglevel = OFF").WithFallback(JournalActorTests.Reference()));
        var (actor, inbox) = (system.ActorOf(JournalActor.Props(journal, new())), Inbox.Create(system));
        system.EventStream.Subscribe(inbox.Receiver, typeof(JournalProtocol.JournalRecovered));
        File.WriteAllBytes(Path.Combine(_disk, "spare"), new byte[200_000]);
        Assert.Throws<IOException>(Fill);
        File.Delete(Path.Combine(_disk, "spare"));
        inbox.Send(actor, new JournalProtocol.Append(new(ObjectId(1), [Entry(new string('x', 400_000))]), "large"));
        Assert.Equal(JournalFault.Full, Assert.IsType<JournalProtocol.AppendFailed>(inbox.Receive(Hang.Wait)).Fault);

        Assert.IsType<JournalProtocol.Drained>(Probe());
        File.Delete(Path.Combine(_disk, "filler"));
        Assert.IsType<JournalProtocol.JournalRecovered>(Probe());

        // Returns the probe's event, or else the reply to a later request.
        object Probe()
        {
            inbox.Send(actor, JournalActor.Probe.Instance);
            inbox.Send(actor, new JournalProtocol.Drain(ObjectId(1)));
            return inbox.Receive(Hang.Wait);
        }
    }

    [Fact]
    public void A_store_of_an_older_release_can_be_read_on_a_read_only_disk()
    {
        _mounted = OperatingSystem.IsLinux() && Run("mount", "-t", "tmpfs", "-o", "size=2m", "tmpfs", _disk);
        Assert.SkipUnless(_mounted, "no right to mount a disk");
        string store = Path.Combine(_disk, "store.db");
        var chain = Chain(100);
        using (var older = SqliteJournal.Open(store, new SqliteOptions { BlockEntries = int.MaxValue / 2 })) older.Append(ObjectId(1), [.. chain]);
        ScratchStore.Harm(store, "DROP TABLE block; ALTER TABLE object DROP COLUMN folded; PRAGMA user_version = 4");
        foreach (string beside in Directory.GetFiles(_disk, "store.db-*")) File.Delete(beside);
        Assert.True(Run("mount", "-o", "remount,ro", _disk));

        using var journal = SqliteJournal.Open(store);

        Assert.Equal(chain.Select(e => e.Entry), journal.Names(ObjectId(1)));
        Assert.Equal(100, ((IJournal)journal).ReadLog(ObjectId(1)).Rest.Count());
        Assert.True(journal.TryReadPayload(ObjectId(1), chain[50].Entry, out _));
        Assert.Equal(JournalFault.Unwritable, Assert.Throws<JournalException>(() => journal.Append(ObjectId(1), Entry("more"))).Fault);
    }

    [Fact]
    public void A_store_on_a_read_only_disk_can_be_backed_up()
    {
        _mounted = OperatingSystem.IsLinux() && Run("mount", "-t", "tmpfs", "-o", "size=2m", "tmpfs", _disk);
        Assert.SkipUnless(_mounted, "no right to mount a disk");
        string store = Path.Combine(_disk, "store.db");
        using (var journal = SqliteJournal.Open(store)) journal.Append(ObjectId(1), [.. Chain(3)]);
        Assert.True(Run("mount", "-o", "remount,ro", _disk));
        using var elsewhere = new ScratchStore();

        Assert.Equal(new(1, 3), SqliteBackup.Write(store, elsewhere.Path, TestContext.Current.CancellationToken));
        using var copy = elsewhere.Open();
        Assert.Equal(3, copy.Names(ObjectId(1)).Length);
    }

    private void Fill()
    {
        using var filler = new FileStream(Path.Combine(_disk, "filler"), FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0);
        while (true) filler.Write(new byte[4096]);
    }

    private static bool Run(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardError = true })!;
        process.StandardError.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0;
    }
}
