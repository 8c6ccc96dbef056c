using Hhs.Model;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Adds many contents to a private history, while two readers follow it. One saves and restores snapshots, and the other never does.</summary>
internal sealed class SnapshotLaw
{
    private readonly PrivateObject _sealed;
    private readonly Dice _dice;
    private readonly Keyring _keys;
    private readonly SavedSnapshots _saved;
    private readonly DecryptedContents _replayed;
    private DecryptedContents _restored;

    private SnapshotLaw(PrivateObject obj, Dice dice)
    {
        (_sealed, _dice, _saved) = (obj, dice, new(dice));
        _keys = new(obj, Cast.Ann.Device);
        _replayed = new(obj, _keys);
        _restored = DecryptedContents.Unread(obj, _keys);
    }

    public static void Check(History history, Dice dice)
    {
        if (history is PrivateHistory encrypted) new SnapshotLaw(encrypted.Outer, dice).Follow(new(encrypted, dice));
    }

    private void Follow(ExtraContents writer)
    {
        int roundOfLateKey = _dice.Next(Rounds);
        for (int round = 0; round < Rounds; round++)
        {
            if (round == roundOfLateKey) _keys.Add([Cast.Ann.Person]);
            // A page can save between two steps of its reading.
            _restored.CatchUp(_dice.OneIn(3) ? _dice.Next(1, 2 + _restored.Backlog) : int.MaxValue);
            _saved.Write(_sealed.Id, _restored.Save()!);
            for (int left = _dice.Next(EntriesPerRound); left > 0; left--) writer.Write();
            // The reader also goes on without a restart.
            if (!_dice.OneIn(4)) Restore(_saved.Read(_sealed.Id)!);
            if (_dice.OneIn(3)) Compare();
        }
        CheckDecryptions();
        Compare();
    }

    private void Restore(byte[] snapshot) =>
        _restored = DecryptedContents.Restore(_sealed, _keys, snapshot) ?? throw new Violation(Law.Snapshot, "a valid snapshot is discarded");

    private void Compare()
    {
        var earlier = _sealed.Scope.Log.VersionOf(_dice.Next(_sealed.Scope.Log.Count));
        _replayed.CatchUp();
        _restored.CatchUp();
        Outcome.RequireSame(ContentsOutcome.Of(_replayed, earlier), ContentsOutcome.Of(_restored, earlier), Law.Snapshot, "after a snapshot");
    }

    private void CheckDecryptions()
    {
        _restored.CatchUp();
        byte[] snapshot = _restored.Save()!;
        int before = _sealed.Decryptions;
        Restore(snapshot);
        _restored.CatchUp();
        Outcome.ItemsOf(_restored.Object!, _restored.Log.FrontierVersion);
        int count = _sealed.Decryptions - before;
        Violation.Require(count <= DecryptionsMax, Law.Snapshot, $"a start decrypts old entries: {count}");
    }

    private const int Rounds = 8;
    private const int EntriesPerRound = 14;
    private const int DecryptionsMax = 19;
}
