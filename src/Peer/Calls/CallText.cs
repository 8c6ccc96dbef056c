using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model.Settling;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Reads and writes the text in which arguments, results and errors travel between a page's JavaScript and its peer.</summary>
internal static class CallText
{
    /// <summary>Parses the JSON object with a call's arguments.</summary>
    /// <exception cref="HhsException">The JSON is malformed, or nested too deeply.</exception>
    public static Literal.Map ParseArguments(string json) =>
        LiteralReader.TryRead(Encoding.UTF8.GetBytes(json), int.MaxValue, out var literal, out var why)
            ? (Literal.Map)literal
            : throw new HhsException(new(RejectCode.Malformed, why.Detail));

    /// <summary>Returns '+' followed by the result as JSON.</summary>
    public static string FormatResult(Literal result) =>
        "+" + Encoding.UTF8.GetString(CanonicalJson.WriteToScratch(result, CanonicalJson.Form.Stored));

    /// <summary>Returns '-' followed by an error code and a message.</summary>
    public static string FormatError(Exception failure) => failure switch
    {
        // A closed collection has its own code, because views take it as their normal end.
        HhsException refused when refused.Why == RemovedData.Closed => $"-Dropped {failure.Message}",
        // The page shows the reason to its user, and keeps the rest for the developer.
        TransactionRefusedException { Reason: SettledReason.RuleFails rule } => $"-RuleFails {GroupRuleCalls.FailureToJson(rule)}",
        HhsException refused => $"-{refused.Why.Code} {failure.Message}",
        JournalException => $"-{RejectCode.NotStored} {failure.Message}",
        _ => $"-Failed {failure.Message}",
    };
}
