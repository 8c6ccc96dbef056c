using System.Globalization;
using System.Text;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Stores the facts by which a restored server compares a device's generation with its own. They contain only hashes and numbers.</summary>
internal sealed class FormerGenerations(IJournal journal)
{
    /// <summary>Returns entries that a dropped generation had, or null if this store never had that generation. See <c>Landmarks</c>.</summary>
    /// <remarks>The result is empty for a generation that is older than all kept landmarks, because the store may have had it.</remarks>
    public Position? LandmarksOf(string name, long generation)
    {
        if (journal.TryGetSetting(LandmarksKey(name, generation), out var value))
            return Position.Of([.. Split(value).Skip(1).Select(hash => ContentHash.Parse(hash))]);
        long[] kept = [.. NumbersOf(name)];
        return kept.Length >= GenerationsMax && generation < kept.Min() ? Position.Empty : null;
    }

    /// <summary>Returns true if a restore has lost an earlier generation, so that the present one does not descend from it.</summary>
    public bool IsLostBranch(string name, long generation) => LandmarksOf(name, generation) is null && generation >= (GapOf(name)?.Generation ?? 0);

    /// <summary>Stores a generation's landmarks, and deletes those beyond the newest <see cref="GenerationsMax"/> generations.</summary>
    public void PutLandmarks(string name, long generation, Position entries)
    {
        // The first word keeps the value from being empty.
        journal.PutSetting(LandmarksKey(name, generation), Encoding.UTF8.GetBytes($"{entries.Count} {string.Join(' ', entries)}"));
        long[] numbers = [.. NumbersOf(name).OrderDescending()];
        if (numbers.Length <= GenerationsMax) return;
        // The oldest landmarks are dropped. Without them, a device with such an old copy would list erased data as lost writes.
        // So those generations are first marked as settled, and their devices are no longer asked.
        SetSettled(GenerationStore.HashOf(name), numbers[GenerationsMax - 1]);
        new SettingsBuffer(journal).Write(numbers[GenerationsMax..].Select(old => (LandmarksKey(name, old), (byte[]?)null)));
    }

    /// <summary>Returns the generations that have landmarks.</summary>
    public IEnumerable<long> NumbersOf(string name)
    {
        string prefix = LandmarksPrefix(name);
        return journal.Settings(prefix).Select(setting => ParseNumber(setting.Key[prefix.Length..]));
    }

    /// <summary>Returns the generation below which no copy is asked for lost writes, because it may have erased data. It is 0 if there is none.</summary>
    /// <remarks>That is the latest generation that the server has got back after a restore, or the oldest one whose landmarks are known.</remarks>
    public long SettledOf(string name) => journal.TryGetSetting(SettledKey(GenerationStore.HashOf(name)), out var value) ? ParseNumber(Split(value)[0]) : 0;

    public void SetSettled(ContentHash nameHash, long generation)
    {
        if (journal.TryGetSetting(SettledKey(nameHash), out var value) && ParseNumber(Split(value)[0]) >= generation) return;
        journal.PutSetting(SettledKey(nameHash), Encoding.UTF8.GetBytes($"{generation}"));
    }

    /// <summary>Returns the generation below which a restore has lost the writers' last entries, and a time after all those entries. Null if none.</summary>
    public (long Generation, long Time)? GapOf(string name) =>
        journal.TryGetSetting(GapKey(name), out var value) && Split(value) is [var generation, var time] ? (ParseNumber(generation), ParseNumber(time)) : null;

    public void SetGap(string name, long generation, long time) => journal.PutSetting(GapKey(name), Encoding.UTF8.GetBytes($"{generation} {time}"));

    /// <summary>Returns the generations that devices are bringing back.</summary>
    public List<GenerationHistory> ReturningOf(string name) =>
        [.. journal.Settings(ReturningPrefix(name)).Select(setting => GenerationHistory.Read(setting.Value.ToArray()))];

    public void AddReturning(string name, GenerationHistory record) => journal.PutSetting($"{ReturningPrefix(name)}{record.State.Number}", record.ToBytes());

    public void DeleteReturning(string name, long generation) => journal.PutSetting($"{ReturningPrefix(name)}{generation}", null);

    /// <summary>Returns the time when a generation began to come back, in Unix milliseconds, or null if none is stored.</summary>
    public long? ReturnTimeOf(string name, long generation) =>
        journal.TryGetSetting(ReturnTimeKey(name, generation), out var value) ? ParseNumber(Split(value)[0]) : null;

    public void SetReturnTime(string name, long generation, long time) =>
        journal.PutSetting(ReturnTimeKey(name, generation), Encoding.UTF8.GetBytes($"{time}"));

    private static string[] Split(ReadOnlyMemory<byte> value) => Encoding.UTF8.GetString(value.Span).Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static long ParseNumber(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private static string LandmarksPrefix(string name) => $"{ServerKeys.Landmarks}{GenerationStore.HashOf(name)}/";

    private static string LandmarksKey(string name, long generation) => $"{LandmarksPrefix(name)}{generation}";

    private static string ReturningPrefix(string name) => $"{ServerKeys.Returning}{GenerationStore.HashOf(name)}/";

    private static string ReturnTimeKey(string name, long generation) => $"{ServerKeys.ReturnTime}{GenerationStore.HashOf(name)}/{generation}";

    private static string GapKey(string name) => $"{ServerKeys.GenerationGap}{GenerationStore.HashOf(name)}";

    private static string SettledKey(ContentHash nameHash) => $"{ServerKeys.Settled}{nameHash}";

    /// <summary>The number of a name's generations that keep their landmarks. It must exceed the number in a <see cref="GenerationHistory"/>.</summary>
    public const int GenerationsMax = 64;
}
