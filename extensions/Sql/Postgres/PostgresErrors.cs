using System.Data.Common;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using Npgsql;

namespace Hhs.Sql;

/// <summary>Translates PostgreSQL errors and connection errors into messages that tell the user what to do.</summary>
internal static class PostgresErrors
{
    /// <summary>Returns the message for an error.</summary>
    /// <param name="failure">The exception from Npgsql.</param>
    /// <param name="target">The address of the database.</param>
    public static string Describe(DbException failure, string target)
    {
        var settings = new NpgsqlConnectionStringBuilder(PostgresAddress.ToConnectionString(target));
        string server = settings.Host!.Contains(',', StringComparison.Ordinal)
            ? settings.Host : $"{settings.Host}:{settings.Port}", user = settings.Username ?? Environment.UserName;
        return failure switch
        {
            PostgresException { SqlState: PostgresErrorCodes.InvalidPassword } => $"the password of {user} is wrong. {PasswordAdvice}",
            PostgresException { SqlState: PostgresErrorCodes.InvalidCatalogName } =>
                $"{server} has no database '{settings.Database ?? user}': create it with 'createdb'",
            PostgresException { SqlState: PostgresErrorCodes.InsufficientPrivilege } postgres
                when postgres.MessageText.Contains("schema", StringComparison.Ordinal) =>
                $"{postgres.MessageText}: its owner can run 'grant create on schema public to \"{user}\"'",
            PostgresException { SqlState: PostgresErrorCodes.AdminShutdown or PostgresErrorCodes.CrashShutdown
                or PostgresErrorCodes.CannotConnectNow } postgres =>
                $"cannot connect to {server} at the moment: {postgres.MessageText}",
            PostgresException postgres => postgres.MessageText,
            { InnerException: SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain } } =>
                $"there is no host '{settings.Host}'",
            { InnerException: AuthenticationException } =>
                $"the certificate of {server} is not trusted, or is for another host: specify the CA certificate with sslrootcert=FILE",
            { InnerException: FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException or CryptographicException } =>
                $"a certificate or key cannot be read: {failure.InnerException.Message}",
            { InnerException: SocketException or IOException } =>
                $"cannot connect to {server}: is PostgreSQL running there, and does it listen on that address?",
            // If several hosts were tried, report the first error.
            { InnerException: AggregateException { InnerExceptions: [DbException first, ..] } } => Describe(first, target),
            { InnerException: TimeoutException } => $"{server} does not answer",
            _ when failure.Message.StartsWith("No password", StringComparison.Ordinal) => $"the server asks {user} for a password. {PasswordAdvice}",
            _ => failure.Message,
        };
    }

    private const string PasswordAdvice = "Write it into ~/.pgpass, as HOST:PORT:DATABASE:USER:PASSWORD, and protect the file with 'chmod 600'";
}
