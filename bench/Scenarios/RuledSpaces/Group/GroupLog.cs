using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;

namespace Hhs.Bench.RuledSpaces;

/// <summary>The sizes of a <see cref="GroupLog"/>. <c>Unsealed</c> counts the posts after the last seal. A private map has only the posts.</summary>
internal sealed record GroupShape(int Posts, int Guests, int PerSeal = 10, int Unsealed = 0, bool IsMap = false);

/// <summary>The history of a group under the rules of samples/Coop, written without running any peer. See bench/README.md#a-groups-space.</summary>
internal sealed class GroupLog
{
    private readonly List<int> _members = [0];
    private int _joined, _rollbacks;
    private Position _beforeLastWrite;

    public GroupLog(GroupShape shape)
    {
        Shape = shape;
        Log = new(shape.IsMap ? RecordPayloads.Create("posts") : RuledPayloads.Create("coop", Rules), shape.Guests + 1);
        Link = OpenLink();
        _beforeLastWrite = Log.Heads;
        for (int post = 0; post < shape.Posts; post++)
        {
            while (_joined < Math.Min(shape.Guests, 1 + (2L * shape.Guests * post / shape.Posts))) Join(++_joined);
            if (post == shape.Posts * 3 / 4 && shape.Guests > 0) RemoveGuest();
            if ((post + 1) % Math.Max(shape.Posts / RollbacksMax, 25) == 0 && !shape.IsMap) BorrowTwice($"tool{post}");
            Post(post);
            if (IsSealedAfter(post + 1)) Write(0, SpacePayloads.Seal, Log.Heads);
        }
    }

    /// <summary>The rules, without those about keys: the previous release is a baseline, and its additions cannot choose such keys.</summary>
    public static string Rules { get; } = RuleSource.TryRead(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "coop-rules.json")), out _)!.Text
        .Replace("key.endsWith(author)", "true", StringComparison.Ordinal);

    public GroupShape Shape { get; }

    public TownLog Log { get; }

    /// <summary>The open invitation.</summary>
    public MemberSecret Link { get; private set; }

    /// <summary>The posts that count, from the oldest to the newest.</summary>
    public OrderedDictionary<string, Literal.Map> Posts { get; } = [];

    /// <summary>The first screen of a further guest, before her first write.</summary>
    public GroupScreen Screen
    {
        get
        {
            string newest = string.Join('|', Enumerable.Range(1, GroupScreen.PageSize).Select(age => Town.TextOf(Shape.Posts - age)));
            var screen = new GroupScreen(newest, Shape.Posts, _members.Count + 1);
            int final = Math.Max(GroupScreen.PageSize - Shape.Unsealed, 0);
            return Shape.IsMap ? screen : screen with { People = _joined, LostLoans = _rollbacks, Final = final, Refused = GroupScreen.PageSize };
        }
    }

    private MemberSecret OpenLink()
    {
        var link = Log.OpenLink(AccessChange.UsesMax);
        Log.HandOutKeys(0);
        return link;
    }

    private void Join(int guest)
    {
        Log.Join(guest, Link);
        Log.HandOutKeys(guest);
        Log.AddPaperDevice(guest);
        Log.HandOutKeys(guest);
        if (!Shape.IsMap) Put(guest, "People", Log.PersonOf(guest), Literal.Map.Of(("name", $"Guest {guest}")), Log.Heads);
        _members.Add(guest);
        _beforeLastWrite = Log.Heads;
    }

    // The guest's last post is concurrent with her removal, so it is void. Otherwise it would be the newest on the screen.
    private void RemoveGuest()
    {
        const int guest = 1;
        var before = Log.Heads;
        Log.Remove(guest, Link);
        Put(guest, "Posts", "void", PostOf(guest, Shape.Posts), before);
        Log.HandOutKeys(0);
        Link = OpenLink();
        _members.Remove(guest);
        _beforeLastWrite = Log.Heads;
    }

    // The rules roll back one of the two loans.
    private void BorrowTwice(string tool)
    {
        Put(0, "Tools", tool, Literal.Map.Of(("by", Log.PersonOf(0)), ("name", "A ladder")), Log.Heads);
        var offered = Log.Heads;
        foreach (int member in _members[^2..]) Put(member, "Loans", tool, Literal.Map.Of(("by", Log.PersonOf(member))), offered);
        _rollbacks++;
    }

    // The newest posts are no replies, so that the first screen is equally long at all sizes.
    private void Post(int number)
    {
        int member = _members[number % _members.Count];
        bool isReply = number % 5 == 4 && number < Shape.Posts - GroupScreen.PageSize;
        bool isConcurrent = number % 3 == 2 && member != 0;
        var post = PostOf(member, number);
        if (isReply) post = post.With("replyTo", Town.KeyOf(number - 4));
        Posts.Add(Town.KeyOf(number), post);
        Put(member, "Posts", Town.KeyOf(number), post, isConcurrent ? _beforeLastWrite : Log.Heads);
    }

    private bool IsSealedAfter(int posts)
    {
        int last = Shape.Posts - Shape.Unsealed;
        if (Shape.IsMap || posts > last) return false;
        return posts == last || posts % Shape.PerSeal == 0;
    }

    private Literal.Map PostOf(int member, int number) => Literal.Map.Of(("by", Log.PersonOf(member)), ("at", number), ("text", Town.TextOf(number)));

    private void Put(int member, string map, string key, Literal.Map item, Position on)
    {
        var operation = Shape.IsMap
            ? RecordPayloads.Set((ItemLayout.Field(key, ""), item))
            : SpacePayloads.Transact([], [(map, RuledPayloads.Put(key, item))], isReviewed: true);
        Write(member, operation, on);
    }

    private void Write(int member, Literal.Map operation, Position on)
    {
        _beforeLastWrite = Log.Heads;
        Log.Write(member, operation, on);
    }

    private const int RollbacksMax = 40;
}
