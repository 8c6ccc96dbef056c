using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Model.Identity;
using Hhs.Peer.Tests.Store;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Groups;

/// <summary>Runs an app in a test's environment, on its folder's SQLite store or on the two files of a page.</summary>
internal sealed class ChosenStoreLifetime : AppLifetime
{
    private readonly RunningPeer _running;

    public ChosenStoreLifetime(HhsPeer app, PeerEnvironment environment, bool isPage) : base(app)
    {
        var folder = new StoreFolder(app.Folder, app.Warn) { Progress = _ => { }, OldKeyRead = _ => { } };
        _running = isPage ? Run(OpenPageFiles(app.Folder)) : folder.Open(journal => Run(new AppStore(journal, journal.Folder.Unlock)));

        RunningPeer Run(IAppStore store) => new(app, CheckSettings(), store, app.Warn, new(environment, EntryIntake.VerifyInParallelAsync));
    }

    public override string? WhyNotOpen => null;

    public override RunningPeer OpenInBackground() => _running;

    public override PublicKey WaitForKey() => _running.Peer.Identity.PublicKey;

    protected override Task<RunningPeer> BeginOpening(CancellationToken cancel) => Task.FromResult(_running);

    protected override Task StopAsync() => _running.StopAsync();

    private static AppStore OpenPageFiles(string folder)
    {
        Directory.CreateDirectory(folder);
        string[] paths = [Path.Join(folder, "hhs.hhs"), Path.Join(folder, "hhs.pieces")];
        var files = Array.ConvertAll(paths, path => new MemoryFile { Bytes = File.Exists(path) ? File.ReadAllBytes(path) : [] });
        return new(new FileJournal(files[0], files[1]), () =>
        {
            foreach (var (path, file) in paths.Zip(files)) File.WriteAllBytes(path, file.Bytes);
        });
    }

    private sealed class AppStore(IJournal journal, Action close) : IAppStore
    {
        public IJournal Journal => journal;

        public long? FreeBytes => null;

        public Task EraseAsync() => throw new NotSupportedException();

        public Task CloseAsync() => Task.Run(close);
    }
}
