using System.Text;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The stored part of a <see cref="ServerCollection"/>, which describes the values.</summary>
/// <remarks>The positional values share one setting. The others have further settings, which most collections lack.</remarks>
internal sealed record StoredCollection(ContentHash Id, string Kind, Access Access, int KeyCount, int DismissedUpTo, Position Saved)
{
    public int ReplacedKeys { get; init; }

    public long Generation { get; init; }

    public bool IsGone { get; init; }

    public ContentHash? IncomingId { get; init; }

    public bool HasForgottenGrant { get; init; }

    public bool IsAwaitingReport { get; init; }

    public static IEnumerable<(string Name, StoredCollection State)> ReadAll(IJournal journal)
    {
        foreach (var (key, value) in journal.Settings(Prefix))
        {
            var (name, parts) = (key[Prefix.Length..], Split(value));
            string[] extra = journal.TryGetSetting(ExtraPrefix + name, out var bytes) ? Split(bytes) : NoExtra.Split(' ');
            var (keyCount, saved) = (int.Parse(parts[3], null), Position.Of([.. parts[5..].Select(tip => ContentHash.Parse(tip))]));
            yield return (name, new(ContentHash.Parse(parts[0]), parts[1], (Access)int.Parse(parts[2], null), keyCount, int.Parse(parts[4], null), saved)
            {
                ReplacedKeys = Math.Min(int.Parse(extra[0], null), keyCount - 1),
                Generation = long.Parse(extra[1], null),
                IsGone = bool.Parse(extra[2]),
                IncomingId = extra.Length > 3 ? ContentHash.Parse(extra[3]) : null,
                HasForgottenGrant = journal.TryGetSetting(ForgottenGrantPrefix + name, out _),
                IsAwaitingReport = journal.TryGetSetting(AwaitedReportPrefix + name, out _),
            });
        }
    }

    public static (string Name, byte[]? Value)[] RemovalOf(string name) =>
        [(Prefix + name, null), (ExtraPrefix + name, null), (ForgottenGrantPrefix + name, null), (AwaitedReportPrefix + name, null)];

    public (string Name, byte[]? Value)[] ToSettings(string name)
    {
        string extra = $"{ReplacedKeys} {Generation} {IsGone} {IncomingId}".TrimEnd();
        return
        [
            (Prefix + name, Encoding.UTF8.GetBytes($"{Id} {Kind} {(int)Access} {KeyCount} {DismissedUpTo} {string.Join(' ', Saved)}")),
            (ExtraPrefix + name, extra == NoExtra ? null : Encoding.UTF8.GetBytes(extra)),
            (ForgottenGrantPrefix + name, HasForgottenGrant ? "1"u8.ToArray() : null),
            (AwaitedReportPrefix + name, IsAwaitingReport ? "1"u8.ToArray() : null),
        ];
    }

    private static string[] Split(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span).Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private const string Prefix = LoginDeviceKeys.Name, ExtraPrefix = LoginDeviceKeys.Copy, NoExtra = "0 0 False";
    private const string ForgottenGrantPrefix = LoginDeviceKeys.ForgottenGrant, AwaitedReportPrefix = LoginDeviceKeys.AwaitedReport;
}
