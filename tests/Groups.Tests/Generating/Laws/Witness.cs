using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests;

/// <summary>Watches one honest node. It checks each record that the node stores, each entry that it writes, and its state after each step.</summary>
internal sealed class Witness
{
    private readonly World _world;
    private readonly TestNode _node;
    private readonly StateAudit _state;
    private readonly DropAudit _drops;
    private readonly ListAudit _listed;
    private Line? _switchingTo;
    private (long Request, long Entry) _seen;

    public Witness(World world, TestNode node)
    {
        (_world, _node, Head) = (world, node, world.Archive.Lines[0]);
        (_state, _drops, _listed) = (new(world, node), new(world, node), new(world, node));
        foreach (string log in node.Store.Logs.OrderBy(log => log != "roster"))
        {
            for (int position = 0; position < node.Store.CountOf(log); position++) OnAppend(log, node.Store.Read(log, position).ToArray());
        }

        node.Opened += OnOpened;
        node.Stepped += OnStepped;
        OnOpened();
    }

    public Line Head { get; private set; }

    public Outsiders Outsiders { get; set; } = Outsiders.None;

    public bool IsMisled => _state.IsMisled(Head);

    public bool HasFalseSeed => _state.HasFalseSeed(Head);

    /// <summary>True if the node was restored from a backup, or has given up its state for a base. It may then not know the outcome of a write.</summary>
    public bool HasGaps => WasRestored || _state.HasLoadedAgain;

    /// <summary>The writes that the device has shown as final and live, on any line.</summary>
    public HashSet<ContentHash> OnceLive { get; } = [];

    public bool WasRestored { get; private set; }

    /// <summary>Returns true if the device has listed all that it must of an undone write, or has warned of a contested state.</summary>
    public bool HasReportedLossOf(ContentHash write) => _listed.IsAccountedFor(write)
        || (_state.WasBeforeOrigin(write) && _node.Warnings.Exists(warning => warning.Contains("cannot be repeated", StringComparison.Ordinal)));

    public void Restore(MemoryGroupStore backup, byte[]? snapshot, Outsiders outsiders)
    {
        (WasRestored, Outsiders) = (true, outsiders);
        _state.Forget();
        _node.Restart(backup, snapshot);
    }

    public void LoadNewestBase()
    {
        if (_node.Actions.LoadNewestBase().Error is null) _state.AllowGoingBack();
    }

    private Archive Archive => _world.Archive;

    private GroupLogs Logs => _node.Replica.Parts.Logs;

    private bool HasChosen => _node.Replica.Parts.Reader.Choice.IsMade;

    private void OnOpened()
    {
        (Head, _seen) = (Archive[_node.Roster.Head.Id], default);
        (_node.Store.OnAppend, _node.Store.OnDrop) = (OnAppend, _drops.OnDrop);
        _state.OnOpened();
        _node.Replica.Parts.Reader.Judged += (write, _, verdict, _) => OnceLive.UnionWith(verdict.IsLive ? [write.Id] : []);
        Logs.Switched += (_, _) => OnSwitched();
        Logs.Leaving += _state.AllowGoingBack;
        if (HasChosen) _state.AllowGoingBack();
    }

    private void OnAppend(string log, byte[] record)
    {
        if (log.StartsWith("base/", StringComparison.Ordinal)) Archive.Pieces[ContentHash.Of(record)] = record;
        if (log != "roster" && !log.StartsWith("chapter/", StringComparison.Ordinal)) return;

        var block = Block.ReadStored(Archive.Group, record);
        Law.Require(!Forgery.IsForged(block.Seal), "authority", "a seal with a false signature is stored");
        foreach (var entry in block.Entries) OnEntry(entry);
        if (block.Seal.Body is LineSeal)
        {
            OnSeal(Archive.TryExtend(block) ?? throw new InvalidOperationException("agreement: a node has stored an invalid seal"));
            return;
        }

        Archive.AddChapterBlock(block);
        ChapterAudit.Check(block, Head, Archive);
    }

    private void OnSeal(Line line)
    {
        if (_switchingTo is not null || line.Before != Head)
        {
            _switchingTo = line;
            return;
        }

        if (line.Seal is Takeover { IsRepair: false } && !HasChosen) CheckTakeover(line);
        var leaving = Logs.Requests.Removals.SelectMany(removal => RemovalRules.SubjectsOf(_node.Roster, removal));
        (Outsiders, Head) = (Outsiders.See(line, left: null, HasJoined(Head) ? leaving : []), line);
    }

    private void OnSwitched()
    {
        var (left, line) = (Head, _switchingTo!);

        // A choice lasts until the device has read the sealer's line, and an owner can take over meanwhile.
        bool isTakeover = Outbids(line) && Counts(line.Request.Author, line);
        if (!isTakeover && (HasChosen || (_node.Person is null && left.Sealer != _node.Key && !Outbids(line)))) CheckChoice(line);
        else if (_node.Person is null || _node.Final is not null) CheckTakeover(line);

        // A newcomer has seen only the line that admits her.
        bool remembers = HasJoined(left) || HasJoined(line);
        if (!remembers) Outsiders = Outsiders.None;
        var formerOwners = Outsiders.Owners;
        foreach (var seal in line.Seals.Skip(1).Where(seal => !remembers || !left.Has(seal))) Outsiders = Outsiders.See(seal, remembers ? left : null, []);

        // A grant lifts a take of its own line, as it does for a device that was on that line all along.
        var reinstated = Outsiders.Owners.Except(formerOwners).Where(person => line.RightOf(person) == Right.Own);
        Outsiders = Outsiders with { Owners = Outsiders.Owners.Except(reinstated) };
        (Head, _switchingTo) = (line, null);
        _world.Count("changes of line");
    }

    private bool HasJoined(Line line) => line.Roles.ContainsKey(_node.Key);

    private void CheckChoice(Line line)
    {
        var owners = line.Rights.Keys.Where(person => line.RightOf(person) == Right.Own);
        Law.Require(owners.All(owner => Counts(owner, line)), "finality", $"{_node.Name} has chosen a line with an owner who does not count");
    }

    private void CheckTakeover(Line line)
    {
        Law.Require(Outbids(line), "finality", $"{_node.Name} has gone back without a takeover of a higher term");
        Law.Require(Counts(line.Request.Author, line), "finality", $"{_node.Name} follows the takeover of an owner who does not count");
        if (Head.RightOf(line.Request.Author) < Right.Own) _world.Count("takeovers of heirs");
        _state.AllowGoingBack();
    }

    private bool Outbids(Line line) => line.Seal is Takeover { IsRepair: false }
        && (line.Term.Number > Head.Term.Number || (line.Term.Number == Head.Term.Number && line.Id < Head.Term.Id));

    // A present owner whom the device has not seen removed, or the heir of one. Each grant is older than the line's end, so the search ends.
    private bool Counts(KeyId person, Line line, int before = int.MaxValue)
    {
        if (Head.RightOf(person) == Right.Own) return _node.Person is null || !(Outsiders.Keys.ContainsKey(person) || Outsiders.Owners.Contains(person));
        bool wasTaken = Head.Seals.Skip(1).Any(seal =>
            !line.Has(seal) && seal.RightOf(person) < seal.Before.RightOf(person) && seal.Before.PowerOf(seal.Request.Author) == Right.Own);
        return !wasTaken && line.Seals.Where(seal => seal.Number < before && !Head.Has(seal))
            .Any(seal => seal.Request.Body is Request.Give { Right: Right.Own } give && give.Person == person
                && Counts(seal.Request.Author, line, seal.Number));
    }

    private void OnStepped()
    {
        Law.Require(Head.Id == _node.Roster.Head.Id, "agreement", "a node follows another line than it has stored");
        foreach (var pending in Logs.Requests.List.After(_seen.Request)) OnEntry(pending.Entry);
        foreach (var pending in Logs.Entries.List.After(_seen.Entry))
        {
            ChapterAudit.CheckAuthor(pending.Entry, Head);
            OnEntry(pending.Entry);
        }

        _seen = (Logs.Requests.List.LastNumber, Logs.Entries.List.LastNumber);
        _state.Check(Head);
        _drops.Check(Head);
        _listed.Check();
    }

    // An entry that nobody has had before is this node's own.
    private void OnEntry(GroupEntry entry)
    {
        Law.Require(!Forgery.IsForged(entry), "authority", "an entry with a false signature is stored");
        if (!Archive.Add(entry) || entry.Author != _node.Key) return;
        if (IsMisled) Archive.Untrusted.Add(entry.Id);
        if (entry.Body is ChapterEntry.Key key) Archive.Seeds[entry.Id] = SeedOf(key);
        if (entry.Body is ChapterEntry.Welcome) _world.Eavesdropper.AddWelcome(entry, Head);
        if (entry.Body is ChapterEntry or Request.Base) CheckSecrecy(entry);
    }

    private byte[] SeedOf(ChapterEntry.Key key)
    {
        var chapter = Archive[key.ChapterId];
        var boxes = Archive.BoxesFor(chapter, chapter.Readers);
        byte[] seed = boxes.Open(key, 0, TestPerson.SecretOf(chapter.Readers[0]).Derive("x25519"));
        Law.Require(boxes.IsTrue(key, seed) == true, "secrecy", "an honest key is not for exactly the chapter's readers");
        return seed;
    }

    private void CheckSecrecy(GroupEntry entry)
    {
        foreach (var outsider in Outsiders.Keys.Keys)
        {
            bool opens = Head.Readers.Contains(outsider) || (entry.Body is ChapterEntry.Transaction && _world.Eavesdropper.Opens(outsider, entry, Head));
            Law.Require(!opens, "secrecy", $"{_node.Name} encrypts for {TestPerson.NameOf(outsider)}, whom it saw removed");
        }

        bool knowsRemoval = Logs.Requests.List.Entries.Any(request => request.Body is Removal.Take && Logs.Requests.Judge(request).JudgedSeal is not null);
        Law.Require(!knowsRemoval, "secrecy", $"{_node.Name} encrypts although it knows an unsealed removal");
    }
}
