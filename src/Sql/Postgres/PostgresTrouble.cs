using System.Data.Common;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using Npgsql;

namespace Hhs.Sql.Postgres;

/// <summary>Translates PostgreSQL errors and connection errors into messages that tell the user what to do.</summary>
internal static class PostgresTrouble
{
    /// <summary>Returns the message for an error.</summary>
    /// <param name="failure">The exception from Npgsql.</param>
    /// <param name="target">The address of the database.</param>
    public static string WordsOf(DbException failure, string target)
    {
        var to = new NpgsqlConnectionStringBuilder(PostgresAddress.Read(target));
        string server = to.Host!.Contains(',', StringComparison.Ordinal) ? to.Host : $"{to.Host}:{to.Port}", user = to.Username ?? Environment.UserName;
        return failure switch
        {
            PostgresException { SqlState: PostgresErrorCodes.InvalidPassword } => $"the password of {user} is wrong. {Password}",
            PostgresException { SqlState: PostgresErrorCodes.InvalidCatalogName } =>
                $"{server} has no database '{to.Database ?? user}': create it with 'createdb'",
            PostgresException { SqlState: PostgresErrorCodes.InsufficientPrivilege } said when said.MessageText.Contains("schema", StringComparison.Ordinal) =>
                $"{said.MessageText}: its owner can run 'grant create on schema public to \"{user}\"'",
            PostgresException { SqlState: PostgresErrorCodes.AdminShutdown or PostgresErrorCodes.CrashShutdown or PostgresErrorCodes.CannotConnectNow } said =>
                $"cannot connect to {server} at the moment: {said.MessageText}",
            PostgresException said => said.MessageText,
            { InnerException: SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain } } =>
                $"there is no host '{to.Host}'",
            { InnerException: AuthenticationException } =>
                $"the certificate of {server} is not trusted, or is for another host: specify the CA certificate with sslrootcert=FILE",
            { InnerException: FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException or CryptographicException } =>
                $"a certificate or key cannot be read: {failure.InnerException.Message}",
            { InnerException: SocketException or IOException } =>
                $"cannot connect to {server}: is PostgreSQL running there, and does it listen on that address?",
            // If several hosts were tried, report the first error.
            { InnerException: AggregateException { InnerExceptions: [DbException first, ..] } } => WordsOf(first, target),
            { InnerException: TimeoutException } => $"{server} does not answer",
            _ when failure.Message.StartsWith("No password", StringComparison.Ordinal) => $"the server asks {user} for a password. {Password}",
            _ => failure.Message,
        };
    }

    private const string Password = "Write it into ~/.pgpass, as HOST:PORT:DATABASE:USER:PASSWORD, and protect the file with 'chmod 600'";
}
