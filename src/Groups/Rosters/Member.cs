namespace Hhs.Groups;

/// <summary>A person who is or was a member. Only <see cref="Roster"/> changes it.</summary>
internal sealed class Member(KeyId id)
{
    private readonly List<(int Number, Right Right, KeyId[] Links)> _history = new(1);
    private (Right Right, KeyId[]? Links, RuleAuthor? Author) _lastAuthor;

    public KeyId Id => id;

    public Right Right { get; private set; }

    /// <summary>The links by which she has joined since her admission, as the rules see them.</summary>
    public KeyId[] Links { get; private set; } = [];

    /// <summary>The request that last admitted her.</summary>
    public ContentHash Admitted { get; private set; }

    /// <summary>The number of the seal of <see cref="Admitted"/>.</summary>
    public int AdmittedAt { get; private set; }

    /// <summary>The request that last raised her right.</summary>
    public ContentHash Raised { get; private set; }

    /// <summary>The number of the last seal that took a right from her, or -1.</summary>
    public int TakenAt { get; private set; } = -1;

    /// <summary>All stays of her devices and her phrase.</summary>
    public List<Reader> Readers { get; } = new(2);

    /// <summary>The links whose secret she knows, because she opened them or joined by them.</summary>
    public List<Reader> KnownLinks { get; } = [];

    public int OwnCards { get; set; }

    public int UnknownStrikes { get; set; }

    public int DeviceCount => Readers.Count(reader => reader is { IsIn: true, Kind: ReaderKind.Device });

    public (Right Right, KeyId[] Links) At(int seal)
    {
        for (int i = _history.Count - 1; i >= 0; i--)
        {
            if (_history[i].Number <= seal) return (_history[i].Right, _history[i].Links);
        }
        return (Right.None, []);
    }

    /// <summary>Returns her as the rules see her, for a result of <see cref="At"/>. Each of her transactions needs that, so the last is kept.</summary>
    public RuleAuthor AsAuthor(Right right, KeyId[] links)
    {
        if (_lastAuthor.Right == right && _lastAuthor.Links == links) return _lastAuthor.Author!;
        string[] names = [.. links.Select(link => link.ToString()).Distinct().Order(StringComparer.Ordinal)];
        _lastAuthor = (right, links, new(id.ToString(), Rights.NameOf(right), names));
        return _lastAuthor.Author;
    }

    public void Change(Right right, JudgedSeal decision)
    {
        if (Right == Right.None) (Admitted, Links) = (decision.Request, []);
        if (Right == Right.None) AdmittedAt = decision.Number;
        if (right > Right) Raised = decision.Request;
        else TakenAt = decision.Number;
        if (decision.Links.Length > 0) Links = Links.Length == 0 ? decision.Links : [.. Links, .. decision.Links];
        Right = right;
        _history.Add((decision.Number, right, Links));
    }
}
