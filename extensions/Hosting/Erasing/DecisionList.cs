using System.Globalization;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>A stored decision. <c>AddedAt</c> is the time when this store got it, in ticks, and rises within a list.</summary>
internal readonly record struct ListedDecision(long AddedAt, Decision Decision);

/// <summary>One of a server's bounded lists of recent decisions. There are several, so that a job that erases much pushes out only its own kind.</summary>
/// <remarks>Each decision is a separate setting, so the instances of a cluster never overwrite each other's decisions.</remarks>
internal sealed class DecisionList(string name, int countMax)
{
    public static readonly DecisionList Users = new("users", 512), Deletions = new("deletions", 512), Forgettings = new("forgettings", 128);

    public static readonly IReadOnlyList<DecisionList> All = [Users, Deletions, Forgettings];

    private readonly string _prefix = $"{ServerKeys.Decision}{name}/";

    public int CountMax => countMax;

    public static DecisionList Of(DecisionKind kind) => kind switch
    {
        DecisionKind.Deletion => Deletions,
        DecisionKind.Forgetting => Forgettings,
        _ => Users,
    };

    /// <summary>Adds a decision to its list, unless it is there already.</summary>
    public static void Add(SettingsBuffer settings, Decision decision, DateTimeOffset now) => Of(decision.Kind).Append(settings, decision, now);

    /// <summary>Returns the decisions, oldest first. Concurrent calls can leave a few more than the bound, until the next decision.</summary>
    public List<ListedDecision> Read(SettingsBuffer settings) =>
    [
        .. settings.Settings(_prefix).Select(setting =>
            new ListedDecision(long.Parse(setting.Key.AsSpan(_prefix.Length, TicksDigits), CultureInfo.InvariantCulture), Decision.Read(setting.Value.Span))),
    ];

    private void Append(SettingsBuffer settings, Decision decision, DateTimeOffset now)
    {
        var listed = Read(settings);
        if (listed.Exists(other => other.Decision == decision)) return;
        listed.Add(new(Math.Max(now.UtcTicks, listed.LastOrDefault().AddedAt + 1), decision));
        var pruned = Superseded(listed).Concat(listed).Distinct().Take(listed.Count - countMax);
        settings.Write([(KeyOf(listed[^1]), decision.ToBytes()), .. pruned.Select(old => (KeyOf(old), (byte[]?)null))]);
    }

    // A user can often cause her own revocation, with "log out everywhere". That must not push out the revocations of others.
    private IEnumerable<ListedDecision> Superseded(List<ListedDecision> listed) =>
        this == Users ? listed.GroupBy(one => (one.Decision.Kind, one.Decision.Subject)).SelectMany(same => same.SkipLast(1)) : [];

    private string KeyOf(ListedDecision listed) => $"{_prefix}{listed.AddedAt:D19} {listed.Decision.Subject.Short}";

    private const int TicksDigits = 19;
}
