using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Groups.Tests;

/// <summary>The laws of agreement, rules and finality for one device: its final state is the true one, and goes back only on a person's word.</summary>
internal sealed class StateAudit(World world, TestNode node)
{
    private readonly HashSet<ContentHash> _beforeOrigin = [], _falseOrigins = [];
    private (ChapterPlace? Place, GroupState? State) _checked;
    private Origin? _origin;
    private bool _mayGoBack, _wasMisled, _hasSkipped, _mustSkip, _couldCompare;

    /// <summary>True if the device has replaced its state by a base, or has had a false one.</summary>
    public bool HasLoadedAgain { get; private set; }

    /// <summary>Returns true if the device has trusted a liar's base or welcome, which is a stated limit.</summary>
    public bool IsMisled(Line head) =>
        (Parts.Loader.Origin is { } origin && origin.Seal != default && world.Archive.Untrusted.Contains(world.Archive[origin.Seal].Request.Id))
        || _falseOrigins.Contains(Parts.Loader.Origin?.File ?? default) || HasFalseSeed(head);

    /// <summary>Returns true if a liar's welcome hides a chapter's true key.</summary>
    public bool HasFalseSeed(Line head) => Parts.Reader.Guesses.Any(guess => guess.Value != (TrueKeyOf(guess.Key, head)?.Id ?? default)) && HasUntrustedWelcome();

    public bool WasBeforeOrigin(ContentHash write) => _beforeOrigin.Contains(write);

    public void OnOpened()
    {
        NoteLoading();
        Parts.Reader.Replaced += (_, _) => NoteLoading();
    }

    public void AllowGoingBack() => _mayGoBack = true;

    public void Forget() => (_checked, _origin) = (default, null);

    public void Check(Line head)
    {
        if (Parts.Reader.Final is not { } final) return;
        if (_origin?.File != Parts.Loader.Origin!.File) NoteDropping(Parts.Loader.Origin);
        if (_checked.Place != final.Place || !ReferenceEquals(_checked.State, final.State))
        {
            bool isMisled = IsMisled(head);
            HasLoadedAgain |= isMisled;
            if (!isMisled) CheckAgreement(final);
            if (_checked.Place is { } earlier && !_mayGoBack && !_wasMisled && !isMisled)
                Law.Require(Follows(final.Place, earlier) || IsForkHidden(final.Place, earlier), "finality", $"{node.Name} has gone back by itself");
            (_checked, _wasMisled, _hasSkipped) = ((final.Place, final.State), isMisled, false);
        }

        if (Parts.Loader.MustSkip && !_mustSkip) _couldCompare = Parts.Sync.Peers.Any(HasDroppedSeals);
        _mustSkip = Parts.Loader.MustSkip;
        if (Parts.Reader.IsCurrent && !Parts.Loader.MustSkip) _mayGoBack = false;
    }

    private GroupParts Parts => node.Replica.Parts;

    // Loading replaces the origin and the state, and dropping only the origin.
    private void NoteLoading()
    {
        if (Parts.Loader.Origin is not { } origin || origin.File == _origin?.File) return;
        HasLoadedAgain |= _origin is not null;
        if (_origin is not null) world.Count("states given up for a base");
        _hasSkipped = true;
        Note(origin);
    }

    // A misled device keeps its false state, which no later welcome can correct.
    private void NoteDropping(Origin origin)
    {
        bool isSealedBase = origin.Seal != default && ((Request.Base)world.Archive[origin.Seal].Request.Body).File == origin.File;
        if (_wasMisled && !isSealedBase) _falseOrigins.Add(origin.File);
        Note(origin);
    }

    private void Note(Origin origin)
    {
        _beforeOrigin.UnionWith(world.Truth.At(ChapterPlace.StartOf(origin.Chapter)).Judged.Select(each => each.Write));
        _origin = origin;
    }

    private GroupEntry? TrueKeyOf(ContentHash chapter, Line head)
    {
        // A takeover may have ended the line that the device has read, so its own place comes first.
        var place = Parts.Reader.Final!.Place;
        var next = world.Archive[place.ChapterId].Chapters.FirstOrDefault(each => each.Seal?.Ending!.ChapterId == chapter);
        return world.Truth.KeyAt(next?.Seal!.Ending ?? (place.ChapterId == chapter ? place : head.Seal?.Ending ?? place));
    }

    private bool HasUntrustedWelcome() =>
        world.Archive.Entries.Any(entry => entry.Body is ChapterEntry.Welcome && world.Archive.Untrusted.Contains(entry.Id));

    private void CheckAgreement(FinalState final)
    {
        var truth = world.Truth.At(final.Place);
        var shown = node.Final!["Seats"]!.Items.Select(item => $"{item.Key} {item.Value.Text("by")} {item.Value.Text("note")}").Order(StringComparer.Ordinal);
        Law.Require(shown.SequenceEqual(truth.Seats.Values.Select(seat => $"{seat.Seat} {seat.By} {seat.Note}")), "agreement", $"{node.Name} has other items");
        Law.Require(truth.Bills.AreShownBy(node.Final[TrueBills.Map]!), "agreement", $"{node.Name} has other bills, ids of letters or histories");
        Law.Require(final.State.Numbers.ToHashSet().SetEquals(truth.Numbers), "agreement", $"{node.Name} has judged other writes");
    }

    private bool HasDroppedSeals(GroupPeer peer) => Parts.Reader.Chapter?.Last is { } last && Parts.Sync.Access.IsTrusted(peer)
        && world.Network.Nodes.FirstOrDefault(other => other.Key == peer.Node) is { } other
        && (other.Person is null || Parts.Sync.Access.RightOf(peer) >= Right.Manage) && other.Replica.Parts.Logs.DroppedSeals.Find(last.Tip) is not null;

    // If no peer has the dropped seals, only the numbers show a fork. They miss it if each author of an undone write has written again: a stated limit.
    private bool IsForkHidden(ChapterPlace place, ChapterPlace earlier)
    {
        var end = world.Archive[place.ChapterId].Chapters.Select(chapter => chapter.Seal?.Ending).FirstOrDefault(last => last?.ChapterId == earlier.ChapterId);
        var numbers = world.Truth.At(place).Numbers;
        if (!_hasSkipped || _couldCompare || !(end?.Count > earlier.Count)) return false;
        if (world.Truth.At(earlier).Numbers.Any(each => each.Value > numbers.GetValueOrDefault(each.Key))) return false;
        world.Count("forks hidden behind a base");
        return true;
    }

    private bool Follows(ChapterPlace place, ChapterPlace earlier)
    {
        var ends = world.Archive[place.ChapterId].Chapters.Select(chapter => chapter.Seal?.Ending).Append(place);
        if (ends.FirstOrDefault(end => end?.ChapterId == earlier.ChapterId) is not { } last) return false;
        return earlier.Count == 0 || world.Archive.BlocksUpTo(last).Exists(block => block.Id == earlier.Tip);
    }
}
