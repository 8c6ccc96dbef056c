using Hhs.Model.Json;

namespace Hhs.Model.Tests.Types.Ruled;

/// <summary>The promises of the examples, for one history. A map's name selects its promises, and no check reads a rule.</summary>
/// <param name="broken">Gets each promise that an accepted write breaks.</param>
internal sealed class ExamplePromises(Action<string> broken)
{
    public const string Amendable = "the rules can be amended", Removable = "abuse and roles can be removed";
    public const string KeepsAuthor = "a key never passes to another author", NoCircle = "no thread is a circle";
    public const string Approved = "only approved people vote", SameSubject = "a vote counts only for what its voter saw";
    public const string NoTakeover = "writers cannot take the space", FreshVotes = "each amendment needs two unused votes";
    public const string OneReceipt = "each payment has exactly one receipt";

    private readonly Dictionary<(string Map, string Key), string> _authors = [];
    private readonly Dictionary<string, (string Voter, string? Text)> _unusedVotes = [];
    private readonly Dictionary<string, double> _lastTickets = [];

    public void Check(ExampleWrite write, ExampleSpace old, ExampleSpace now)
    {
        Change[] changes = [.. write.Touched.Select(item => new Change(write, old, now, item.Map, item.Key)).Where(one => !Equals(one.Before, one.After))];
        if (changes.Length == 0 && old.Rules == now.Rules) return;
        if (old.IsCopy)
        {
            Require(write.Author == ExampleWriters.Copier, "only the copier writes");
            Require(old.Rules == now.Rules || (old["Parts"]["1"], old["Parts"]["2"]) is ({ }, { }), "the real rules need the whole copy");
            return;
        }
        if (old.Rules != now.Rules) CheckAmendment(write, now);
        Require(write.HasSameSubject?.Invoke(now) ?? true, SameSubject);
        foreach (var change in changes) CheckItem(change);
        if (changes.Any(change => change.Map is "Accounts" or "Payments")) CheckBank(changes, now);
        if (now.Declares("Tools")) Require(now["Loans"].Items.All(loan => now["Tools"][loan.Key] is not null), "a lent tool stays listed");
    }

    /// <summary>Lets the owner, as a moderator, remove everything except accounts and votes in polls, which have no text of their own.</summary>
    public void CheckRemoval(ExampleSpace space)
    {
        var cleaner = space.IsCopy ? ExampleWriters.Copier : ExampleWriters.Owner;
        space = space.After(new(cleaner, ExampleWrite.Put("Moderators", cleaner.Person))) ?? space;
        string[] kept = space.Declares("Polls") ? ["Accounts", "Votes"] : ["Accounts"];
        var removals = space.Maps.RemoveRange(kept).SelectMany(map => map.Value.Items.Select(item => ExampleWrite.Delete(map.Key, item.Key)));
        Require(space.After(new(cleaner, [.. removals])) is not null, Removable);
    }

    private void CheckAmendment(ExampleWrite write, ExampleSpace now)
    {
        Require(write.Author.Right == "own", NoTakeover);
        if (!now.Declares("Motions")) return;
        var votes = _unusedVotes.Where(vote => vote.Value.Text == now.Rules.Text).ToList();
        Require(votes.DistinctBy(vote => vote.Value.Voter).Count() >= 2, FreshVotes);
        foreach (var vote in votes) _unusedVotes.Remove(vote.Key);
    }

    private void CheckItem(Change change)
    {
        switch (change.Map)
        {
            case "Accounts": break;
            case "Agenda" when change.IsEdit: Require(change.KeepsAllBut("notes", "place"), "a topic keeps its author and title"); break;
            case "Ballots": CheckBallot(change); break;
            case "Bookings": CheckBooking(change); break;
            case "Events": CheckEvent(change); break;
            case "Expenses": CheckExpense(change); break;
            case "Invites" or "Moderators" or "Residents" or "Voters": Require(change.IsByManager, "writers give and take no roles"); break;
            case "Loans": CheckLoan(change); break;
            case "Motions": Require(!change.IsEdit || change.KeepsAllBut("votes"), "a motion keeps its text"); break;
            case "Proposals": Require(change.IsByManager && !change.IsEdit, "only managers propose, and a proposal is not rewritten"); break;
            case "Signups": CheckSignup(change); break;
            case "Tasks": CheckTask(change); break;
            case "Votes": CheckVote(change); break;
            default: CheckOwnItem(change); break;
        }
    }

    private void CheckOwnItem(Change change)
    {
        _authors.TryAdd((change.Map, change.Key), change.Map == "People" ? change.Key : change.Person);
        bool isOwn = _authors[(change.Map, change.Key)] == change.Person;
        bool closesPoll = change.IsEdit && change.KeepsAllBut("isOpen") && Literal.Boolean.False.Equals(change.After!["isOpen"]);
        if (change.After is null || closesPoll)
        {
            Require(isOwn || change.IsByModerator, "only its author or a moderator removes or closes an item");
            return;
        }
        Require(isOwn, KeepsAuthor);
        Require((change.After.Text("by") ?? change.Person) == change.Person, "members write in their own names");
        if (change.Map is "Polls" or "Payments" or "Tools") Require(!change.IsEdit, "polls, receipts and tools are not rewritten");
        if (change.Map is "Posts") Require(!IsInCircle(change), NoCircle);
        if (change.Map is "Notices")
            Require(change.Write.Author.Links.Any(link => change.Old["Invites"][link]?.Text("role") == "editor"), "only editors publish");
    }

    private void CheckBallot(Change change)
    {
        Require(change.After is null ? change.Write.Author.Right == "own" : !change.IsEdit, "a ballot stays, unless an owner erases its voter");
        if (change.After?.Text("proposal") is not { } id) return;
        Require(change.Old["Residents"][change.Person] is not null, Approved);
        Require(change.Key == $"{id}:{change.Person}", "each person has one vote");
        Require(IsAhead(change.Old["Proposals"][id]!, "closes"), "no vote is late");
    }

    private void CheckBooking(Change change)
    {
        bool isOwn = (change.Before ?? change.After)!.Text("by") == change.Person;
        Require(isOwn || (change.After is null && change.IsByManager), "others neither book nor cancel");
        int future = change.Now["Bookings"].Items.Count(booking => booking.Value.Text("by") == change.Person && IsAhead(booking.Value, "start"));
        Require(future <= 3, "nobody has more than three future bookings");
    }

    private void CheckExpense(Change change)
    {
        Require(change.IsByManager, "only managers book expenses");
        if (change.After?["shares"] is not Literal.Array shares) return;
        double cents = shares.Items.ToArray().Sum(share => Math.Round(100 * NumberIn((Literal.Map)share, "amount")));
        Require(cents == Math.Round(100 * NumberIn(change.After, "amount")), "the shares add up to the cent");
    }

    private static bool IsAhead(Literal.Map item, string name) => DateTimeOffset.Parse(item.Text(name)!, null).ToUnixTimeSeconds() > ExampleWriters.Now;

    private void CheckEvent(Change change)
    {
        Require(change.IsByManager || (change.IsEdit && change.KeepsAllBut("tickets")), "only managers plan events");
        if (change.IsEdit) Require(NumberIn(change.After, "places") >= NumberIn(change.Before, "places"), "a place is not taken back");
        if (change.Before is null) _lastTickets.Remove(change.Key);
    }

    private void CheckSignup(Change change)
    {
        CheckOwnItem(change);
        if (change.After?.Text("event") is not { } id) return;
        double ticket = NumberIn(change.After, "ticket");
        Require(change.Key == $"{id}:{change.Person}", "each person has one ticket");
        Require(ticket > _lastTickets.GetValueOrDefault(id, double.MinValue), "nobody jumps the queue");
        _lastTickets[id] = ticket;
    }

    private static double NumberIn(Literal.Map? item, string name) => ((Literal.Number)item![name]!).Value;

    // A task has no author. Its key names its subject, so any member can add it again.
    private void CheckTask(Change change)
    {
        Require(!change.IsEdit, "tasks are not rewritten");
        Require(change.After is not null || change.IsByManager, "only managers remove tasks");
    }

    private void CheckLoan(Change change)
    {
        Require(!change.IsEdit, "a tool has one borrower at a time");
        bool isBorrower = (change.After ?? change.Before)!.Text("by") == change.Person;
        bool mayEnd = change.IsByModerator || change.Old["Tools"][change.Key]?.Text("by") == change.Person;
        Require(isBorrower || (change.After is null && mayEnd), "others neither begin nor end a loan");
    }

    private void CheckVote(Change change)
    {
        string? poll = (change.After ?? change.Before)!.Text("poll");
        if (change.After is null)
        {
            Require(poll is null ? change.IsByModerator : change.Write.Author.Right == "own", "only an owner, who erases a person, removes a vote");
            _unusedVotes.Remove(change.Key);
            return;
        }
        Require(change.Old[poll is null ? "Voters" : "Accounts"][change.Person] is not null, Approved);
        if (poll is null)
        {
            var subject = change.Now["Motions"][change.Key.Replace(change.Person, "", StringComparison.Ordinal)] ?? change.After;
            _unusedVotes[change.Key] = (change.Person, subject.Text("to"));
            return;
        }
        Require(change.Key == $"{poll}:{change.Person}", "each person has one vote");
        Require(Literal.Boolean.True.Equals(change.Old["Polls"][poll]?["isOpen"]), "only an open poll takes votes");
    }

    private void CheckBank(Change[] changes, ExampleSpace now)
    {
        var gains = new Dictionary<string, double>();
        foreach (var account in changes.Where(change => change.Map == "Accounts"))
        {
            double gain = AmountOf(account.After) - AmountOf(account.Before);
            Require(AmountOf(account.After) >= 0, "no account is overdrawn");
            Require(gain >= 0 || account.Key == account.Person, "members spend only their own time");
            if (account.Before is null) Require(account.IsByManager, "managers open accounts");
            else gains[account.Key] = gain;
        }
        Require(gains.Values.Sum() <= 0, "only a new account creates time");
        if (!now.Declares("Payments")) return;

        foreach (var receipt in changes.Where(change => change is { Map: "Payments", Before: null }).Select(change => change.After!))
        {
            var (payer, payee) = (receipt.Text("by")!, receipt.Text("to")!);
            gains[payer] = gains.GetValueOrDefault(payer) + AmountOf(receipt);
            gains[payee] = gains.GetValueOrDefault(payee) - AmountOf(receipt);
        }
        Require(gains.Values.All(unexplained => unexplained == 0), OneReceipt);
    }

    private static double AmountOf(Literal.Map? item) => (item?["minutes"] ?? item?["hours"]) is Literal.Number amount ? amount.Value : 0;

    private static bool IsInCircle(Change post)
    {
        HashSet<string> visited = [];
        string? key = post.Key;
        while (key is not null && visited.Add(key)) key = post.Now["Posts"][key]?.Text("replyTo");
        return key is not null;
    }

    private void Require(bool holds, string promise)
    {
        if (!holds) broken(promise);
    }

    private sealed record Change(ExampleWrite Write, ExampleSpace Old, ExampleSpace Now, string Map, string Key)
    {
        public Literal.Map? Before => Old[Map][Key];

        public Literal.Map? After => Now[Map][Key];

        public string Person => Write.Author.Person;

        public bool IsEdit => Before is not null && After is not null;

        public bool IsByManager => Write.Author.Right != "write";

        public bool IsByModerator => IsByManager || Old["Moderators"][Person] is not null;

        public bool KeepsAllBut(params string[] properties) => Without(Before!, properties).Equals(Without(After!, properties));

        private static Literal.Map Without(Literal.Map item, string[] properties) => properties.Aggregate(item, (rest, name) => rest.Without(name));
    }
}
