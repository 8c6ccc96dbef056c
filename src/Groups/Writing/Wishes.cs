namespace Hhs.Groups;

/// <summary>A change of the roster that this device has asked for.</summary>
internal sealed class Wish
{
    /// <summary>True once the change is sealed, or has failed.</summary>
    public bool IsDone { get; private set; }

    /// <summary>The reason why the change has failed, or null.</summary>
    public Reject? Error { get; private set; }

    public static Wish Done(Reject? error = null) => new Wish().Finish(error);

    public Wish Finish(Reject? error)
    {
        (IsDone, Error) = (true, error);
        return this;
    }
}

/// <summary>A change of the roster that has failed after its call may have ended, with a sentence for the user.</summary>
internal sealed record RefusedRequest(ContentHash Id, string Text);

/// <summary>Keeps this device's requests until they are sealed. A request gets stale when its chapter ends, and is then signed again.</summary>
internal sealed class Wishes(GroupLogs logs, OwnKeys own, GroupEnvironment environment)
{
    private readonly List<Asked> _asked = [];
    private readonly Queue<RefusedRequest> _refused = [];
    private ContentHash _checkedAt;

    public int Count => _asked.Count;

    /// <summary>The user's latest requests that were refused after waiting for the sealer, since the group was loaded.</summary>
    public IEnumerable<RefusedRequest> Refused => _refused;

    public void Load()
    {
        logs.Extending += decision => _asked.FindAll(asked => asked.Entry.Id == decision.Request).ForEach(asked => Finish(asked, null));
        foreach (var (key, note) in logs.Diary.All(Note.OwnRequest))
        {
            var reader = new FieldReader(note);
            _asked.Add(new(key, reader.Hash(), GroupEntry.ReadStored(logs.Group, reader.Bytes()), null));
        }
    }

    public bool Has(EntryKind kind) => _asked.Exists(asked => asked.Entry.Body.Kind == kind);

    public bool HasCardOf(KeyId reader) => _asked.Exists(asked => asked.Entry.Body is Request.Card card && card.Admission.Card.ReaderId == reader);

    /// <summary>Returns true if a person has at most this right, and a waiting request gives her a higher one.</summary>
    public bool WillRaiseAbove(KeyId person, Right right) =>
        Roster.RightOf(person) <= right && _asked.Exists(asked => asked.Entry.Body is Request.Give give && give.Person == person && give.Right > right);

    /// <summary>Returns true if a person has at least this right, and a waiting request takes it.</summary>
    public bool WillLowerBelow(KeyId person, Right right) =>
        Roster.RightOf(person) >= right
        && _asked.Exists(asked => asked.Entry.Body is Removal.Take take && take.Items.Any(item => item.Person == person && item.Right < right));

    /// <summary>Asks for a change. A phrase stays in memory until the wish is done, and is never stored.</summary>
    public Wish Add(EntryBody body, SecretKey author)
    {
        GroupEntry entry;
        try
        {
            entry = GroupEntry.Sign(logs.Group, body, author);
        }
        catch (ArgumentException beyondBound)
        {
            return Wish.Done(Reject.Of(beyondBound));
        }
        if (_asked.Find(asked => asked.Entry.Id == entry.Id) is { } same) return same.Wish;
        if (logs.TryAddPending(entry, null) is { } why) return Wish.Done(why);
        var added = new Asked(entry.Id, Roster.Head.Id, entry, author);
        _asked.Add(added);
        Save(added);
        return added.Wish;
    }

    public void Advance()
    {
        if (_checkedAt == Roster.Head.Id) return;
        _checkedAt = Roster.Head.Id;
        foreach (var asked in _asked.ToList())
        {
            if (IsFulfilled(asked.Entry.Body)) Finish(asked, null);
            else if (AskAgain(asked) is { } why) Finish(asked, why);
        }
    }

    private Roster Roster => logs.Roster;

    // Another device may have made the same change.
    private bool IsFulfilled(EntryBody body) => body switch
    {
        Request.Give give => Roster.RightOf(give.Person) >= give.Right && (give.Cards is not [var first, ..] || IsIn(first.Card)),
        Request.Card card => IsIn(card.Admission.Card),
        Request.End end => RosterJudge.IsStale(Roster, end) && Roster.Present.Format >= end.Format,
        Removal.Take take => take.Items.All(item => Roster.RightOf(item.Person) <= item.Right),
        Removal.Strike strike => Roster.IsStruck(strike.Person.KeyId, strike.Device),
        Removal.Close close => Roster.FindReader(close.Link) is not { IsIn: true },
        _ => false,
    };

    private bool IsIn(ReaderCard card) => Roster.FindReader(card.ReaderId) is { IsIn: true } reader && reader.Person == card.Person.KeyId;

    // Another request may have admitted the person with another device.
    private Request.Card? RestOf(Request request) =>
        request is Request.Give { Cards: [var first, ..] } give && Roster.RightOf(give.Person) >= give.Right ? new(give.At, first) : null;

    private Reject? AskAgain(Asked asked)
    {
        if (asked.Entry.Body is Request request && (RosterJudge.IsStale(Roster, request) || RestOf(request) is not null))
        {
            if (WhyOutdated(request, Roster.Find(asked.FirstAt)?.Number) is { } outdated) return outdated;
            if ((asked.Author ?? own.Find(asked.Entry.Author)?.Signing) is not { } author) return Ruling.No("the change needs the recovery phrase again");
            asked.Entry = GroupEntry.Sign(logs.Group, (RestOf(request) ?? request) with { At = Roster.Head.Id }, author);
            Save(asked);
        }
        var why = logs.TryAddPending(asked.Entry, null);
        return why == PendingRequests.NoRoom ? null : why;
    }

    // The user has decided without knowing of the later removal or takeover, so her decision must not undo it.
    private Reject? WhyOutdated(Request request, int? firstAt)
    {
        bool hasTakeover = firstAt is null || Roster.Reigns[^1].Number > firstAt;
        if (hasTakeover && request is not (Request.Card or Request.Join))
            return Ruling.No("an owner has taken the group over meanwhile, or this device has left its branch");
        var person = (request as Request.Give)?.Person ?? request.Admissions.FirstOrDefault()?.Card.Person.KeyId;
        bool wasTaken = person is { } id && Roster.FindMember(id)?.TakenAt > firstAt;
        return wasTaken ? Ruling.No("somebody has removed the person or lowered her right meanwhile") : null;
    }

    private void Save(Asked asked) => logs.Diary.Put(Note.OwnRequest, asked.Key, new FieldWriter().Hash(asked.FirstAt).Bytes(asked.Entry.Bytes.Span).ToArray());

    private void Finish(Asked asked, Reject? error)
    {
        _asked.Remove(asked);
        logs.Diary.Remove(Note.OwnRequest, asked.Key);
        asked.Wish.Finish(error);
        if (error is { } why) Report(asked, why);
    }

    // The call may have ended long ago with the word that its request stays queued. The device repeats the other kinds by itself.
    private void Report(Asked asked, Reject why)
    {
        string? subject = asked.Entry.Body switch
        {
            Removal => "a removal",
            Request.Give => "a new member or right",
            Request.Open => "an invitation",
            Request.End end when end.Format > Roster.Present.Format => "a raise of the format",
            _ => null,
        };
        if (subject is null) return;
        string text = $"{subject} that has waited for the sealer does not count: {why.Detail}";
        environment.Warn(text);
        _refused.Enqueue(new(asked.Key, text));
        if (_refused.Count > RefusedMax) _refused.Dequeue();
    }

    private const int RefusedMax = 64;

    private sealed class Asked(ContentHash key, ContentHash firstAt, GroupEntry entry, SecretKey? author)
    {
        public ContentHash Key => key;

        /// <summary>The line's newest seal when the user asked.</summary>
        public ContentHash FirstAt => firstAt;

        public SecretKey? Author => author;

        public GroupEntry Entry { get; set; } = entry;

        public Wish Wish { get; } = new();
    }
}
