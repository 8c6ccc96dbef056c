using Hhs.Model.Hashing;

namespace Hhs.Peer.Store;

// A setting has a copy of each whole attachment's places. An earlier release that compacts the file keeps settings, and drops the records of pieces.
internal sealed partial class FileJournal
{
    private bool HasCopiedPlaces(ContentHash id) => _memory.TryGetSetting(PlacesKey + id, out _);

    private void CopyPlaces(PieceChain chain) => IfThereIsRoom(() =>
    {
        if (chain.IsWhole) PutSetting(PlacesKey + chain.Id, RecordOf(chain.Whole).ToRecord(_format).AsMemory(FileRecord.HeadBytes));
        else ForgetCopiedPlaces(chain.Id);
    });

    private void ForgetCopiedPlaces(ContentHash id)
    {
        if (HasCopiedPlaces(id)) PutSetting(PlacesKey + id, null);
    }

    // A copy that is out of date does no harm: each piece is checked when it is read.
    private void TakeCopiedPlaces()
    {
        if (_slots is null) return;
        foreach (var (_, copy) in _memory.Settings(PlacesKey))
        {
            if (StoredChange.Read(copy) is not StoredChange.Entries { Runs: [var run] } || _chains.ContainsKey(run.Id)) continue;
            IfThereIsRoom(() => Write(RecordOf(run)));   // later records build on it
            Take(run);
        }
    }

    private const string PlacesKey = "piece-places/";
}
