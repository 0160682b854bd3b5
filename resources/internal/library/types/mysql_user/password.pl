# "compare" judges the password by the stored hash, which standard input has in hex. "hash" prints the
# hash of mysql_native_password, and "sha2" a new one of caching_sha2_password in hex.
use strict;
use Digest::SHA qw(sha1 sha1_hex sha256);

my $password = $ENV{SETTLE_PROP_password};
my $native = '*' . uc sha1_hex(sha1($password));
my @alphabet = ('.', '/', 0 .. 9, 'A' .. 'Z', 'a' .. 'z');

sub stretch { substr $_[0] x (1 + $_[1] / 32), 0, $_[1] }

# SHA-crypt with a salt of 20 bytes, which is more than crypt(3) takes.
sub sha2 {
    my ($thousands, $salt) = @_;
    my $length = length $password;
    my $other = sha256($password, $salt, $password);
    my $text = $password . $salt . stretch($other, $length);
    for (my $bits = $length; $bits; $bits >>= 1) { $text .= $bits & 1 ? $other : $password }
    my $sum = sha256($text);
    my $p = stretch(sha256($password x $length), $length);
    my $s = stretch(sha256($salt x (16 + ord $sum)), length $salt);
    $sum = sha256($_ & 1 ? $p : $sum, $_ % 3 ? $s : '', $_ % 7 ? $p : '', $_ & 1 ? $sum : $p) for 0 .. $thousands * 1000 - 1;
    my @bytes = unpack 'C*', $sum;
    my @groups = map { my $i = $_ * 21; $bytes[$i % 30] << 16 | $bytes[($i + 10) % 30] << 8 | $bytes[($i + 20) % 30] } 0 .. 9;
    my $encoded = join '', map { my $group = $_; map { $alphabet[$group >> 6 * $_ & 63] } 0 .. 3 } @groups, $bytes[31] << 8 | $bytes[30];
    return sprintf '$A$%03X$%s%s', $thousands, $salt, substr $encoded, 0, 43;
}

if ($ARGV[0] eq 'compare') {
    my $stored = pack 'H*', <STDIN> =~ s/\n//r;
    my $wanted = $stored =~ /^\$A\$([0-9A-F]{3})\$(.{20})/s ? sha2(hex $1, "$2") : $native;
    print $stored eq $wanted ? "\@same=password\n" : "\@differs=password\n";
} elsif ($ARGV[0] eq 'hash') {
    print $native;
} else {
    open my $random, '<:raw', '/dev/urandom' or die "open /dev/urandom: $!\n";
    read($random, my $bytes, 20) == 20 or die "read /dev/urandom: $!\n";
    print unpack 'H*', sha2(5, join '', map { $alphabet[$_ & 63] } unpack 'C*', $bytes);
}
