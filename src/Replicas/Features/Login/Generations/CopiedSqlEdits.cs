using Hhs.Model.Types.Authority;

namespace Hhs.Replicas;

/// <summary>Finds the edits of SQL tables that a frozen collection has taken.</summary>
/// <remarks>
/// A table can still list such an edit as pending, because its transaction commits after the write. It normally recognizes the edit by the entry's nonce.
/// A copy has no nonces, so the server stores the newest ones beside it. Otherwise the table would write the edit again.
/// </remarks>
internal static class CopiedSqlEdits
{
    /// <summary>The prefix of the nonce in each entry that was written for an SQL edit.</summary>
    public const string NoncePrefix = "sql.";

    /// <summary>The number of nonces that are kept for a collection. It exceeds the edits that a table writes in a normal transaction.</summary>
    public const int NoncesMax = 8_192;

    /// <summary>Returns the newest nonces, the newest first.</summary>
    public static IReadOnlyList<string> NoncesIn(GuardedObject source, KeyId server)
    {
        string author = server.ToString();
        var nonces = new List<string>();
        for (int entry = source.Scope.Log.Count - 1; entry > 0 && nonces.Count < NoncesMax; entry--)
        {
            if (source.AuthorOf(entry) != author) continue;
            if (source.Scope.PayloadOf(entry).Text(GuardedObject.Nonce) is not { } nonce) continue;
            if (nonce.StartsWith(NoncePrefix, StringComparison.Ordinal)) nonces.Add(nonce);
        }
        return nonces;
    }
}
