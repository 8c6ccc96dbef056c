using System.Net.Sockets;
using System.Security.Authentication;

namespace Hhs.Actors;

/// <summary>Human-readable explanations of connection failures, because the system's own messages often do not name the cause.</summary>
internal static class DialFailure
{
    public static string Describe(Exception failure, Uri address)
    {
        for (var cause = failure; cause is not null; cause = cause.InnerException)
        {
            switch (cause)
            {
                case SocketException when DialableAddresses.IsUnspecified(address):
                    return $"{address.Host} is for listening, and cannot be dialled: use the other machine's address or name instead";
                case SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.TryAgain or SocketError.NoData }:
                    return "no machine of that name is found: check the name, and whether this machine is online";
                case AuthenticationException { InnerException: null } when cause.Message.Contains("frame", StringComparison.Ordinal):
                    return "the server speaks no TLS: try ws:// instead of wss://";
            }
        }
        return failure.InnerException?.Message ?? failure.Message;
    }
}
