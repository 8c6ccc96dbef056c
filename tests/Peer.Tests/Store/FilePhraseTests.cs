using Hhs.Actors.Journal;
using Hhs.Actors.Tests.Private;
using Hhs.Loop;
using Hhs.Model.Identity;
using Hhs.Replicas;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Peer.Tests.Store;

public sealed class FilePhraseTests : PhraseContract
{
    private readonly string _path = Path.GetTempFileName();
    private DiskFile? _file;

    protected override IJournal Open() => new FileJournal(_file = new DiskFile(_path));

    protected override IEnumerable<byte[]> Files()
    {
        byte[] all = new byte[_file!.Length];
        _file.Read(0, all);
        return [all];
    }

    public override void Dispose()
    {
        base.Dispose();
        File.Delete(_path);
    }

    [Fact]
    public void A_crash_while_erasing_the_recovery_phrase_loses_no_data_and_the_next_start_finishes_the_erasure()
    {
        var traces = new PhraseTraces(SecretKey.Generate(SystemRandom.Instance), Identity);
        using (var released = Open())
        {
            released.Append([new(ObjectId(1), [.. Chain(2)])]);
            traces.WriteAsReleased(released, isForgotten: true);
            released.Append([new(ObjectId(1), [.. Chain(4)])]);
        }
        byte[] before = File.ReadAllBytes(_path);
        bool hasEnded = false;
        for (int left = 0; !hasEnded; left += left < 20 ? 1 : 97)
        {
            File.WriteAllBytes(_path, before);
            using (var crashing = Open())
            {
                _file!.Left = left;
                hasEnded = Record.Exception(() => new UserSetting(crashing).Recover(null)) is not OperationCanceledException;
            }
            using (var next = Open())
            {
                new UserSetting(next).Recover(null);
                Assert.Empty(traces.In(Files()));
            }
            using var last = Open();
            var own = new DeviceUser(last, Identity);
            Assert.Equal((PhraseLocation.OnPaper, false, 4), (own.Phrase, own.IsErasePending, last.ReadIndex(ObjectId(1)).Count()));
            Assert.Empty(last.Quarantine);
        }
    }
}
