using System.Globalization;
using System.Text;
using Hhs.Actors.Journal;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Stores decisions, and finds those that have had no effect on this store.</summary>
/// <remarks>The effects are never pruned, unlike a <see cref="DecisionList"/>. So an old record neither proves a restore, nor is repeated twice.</remarks>
internal sealed class DecisionRecords(IJournal journal)
{
    /// <summary>The forgettings that a restored server has yet to repeat.</summary>
    public List<Decision> DueForgettings => [.. journal.Settings(ServerKeys.DueForgetting).Select(setting => Decision.Read(setting.Value.Span))];

    public bool Lacks(Decision decision) => decision.Kind switch
    {
        DecisionKind.Revocation => !(new LoginRecords(journal).RevokedAt(decision.Subject)?.ToUnixTimeMilliseconds() >= decision.Time),
        DecisionKind.UserDeletion => !IsMarked(decision),
        DecisionKind.Deletion => new GenerationStore(journal).Read(decision.Subject).Origin < decision.Time,
        DecisionKind.Forgetting => new GenerationStore(journal).Read(decision.Subject).Number < decision.Time && !IsMarked(decision),
        _ => false,   // A later release has made the record.
    };

    /// <summary>Revokes a user's logins, and stores that decision in the same commit.</summary>
    public void Revoke(Decision decision, DateTimeOffset now)
    {
        var settings = new SettingsBuffer(journal);
        var logins = new LoginRecords(journal, settings);
        settings.InOneCommit(() =>
        {
            var end = DateTimeOffset.FromUnixTimeMilliseconds(decision.Time);
            if (!(logins.RevokedAt(decision.Subject) >= end)) logins.Revoke(decision.Subject, end);
            Add(settings, decision, now);
        });
    }

    /// <summary>Stores a decision that a device has brought back. A forgetting becomes due.</summary>
    public void AddRepeated(Decision decision, DateTimeOffset now)
    {
        var settings = new SettingsBuffer(journal);
        settings.InOneCommit(() =>
        {
            if (decision.Kind == DecisionKind.Forgetting) settings.Put(DueKeyOf(decision), decision.ToBytes());
            Add(settings, decision, now);
        });
    }

    public void RemoveDue(Decision forgetting) => journal.PutSetting(DueKeyOf(forgetting), null);

    // The store's other data does not show whether these two kinds were carried out: a deleted user looks like a revoked one,
    // and a repeated forgetting may find no collection. So a setting notes their time.
    private void Add(SettingsBuffer settings, Decision decision, DateTimeOffset now)
    {
        bool needsMark = decision.Kind is DecisionKind.UserDeletion or DecisionKind.Forgetting && !IsMarked(decision);
        if (needsMark) settings.Put(MarkKeyOf(decision.Kind, decision.Subject), Encoding.ASCII.GetBytes($"{decision.Time}"));
        DecisionList.Add(settings, decision, now);
    }

    private bool IsMarked(Decision decision) =>
        journal.TryGetSetting(MarkKeyOf(decision.Kind, decision.Subject), out var time) && long.Parse(time.Span, CultureInfo.InvariantCulture) >= decision.Time;

    private static string MarkKeyOf(DecisionKind kind, ContentHash subject) => $"{ServerKeys.Decided}{(int)kind}/{subject}";

    private static string DueKeyOf(Decision forgetting) => $"{ServerKeys.DueForgetting}{forgetting.Subject} {forgetting.Time}";
}
